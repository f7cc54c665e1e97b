{{/* The CronJobs that log in as other workloads. They are rendered here, since a subchart cannot see the `credentials` of another. */}}
{{- define "platform.render.borrowers" }}
{{- range $scope := .Subcharts }}
{{- if $scope.Values.borrowsCredentials }}
{{- $values := deepCopy $scope.Values }}
{{- range $owner := $.Subcharts }}
{{- range $server, $secret := $owner.Values.credentials }}
{{- if $secret }}{{ include "platform.borrow" (list $values $owner $server) }}{{ end }}
{{- end }}
{{- end }}
---
{{- include "service.cronJob" (set (omit $scope "Values") "Values" $values) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Changes a CronJob's values to the Secret that an owner names for a server, unless they name one themselves. `(list values owner server)` */}}
{{- define "platform.borrow" -}}
{{- $values := index . 0 -}}
{{- $owner := index . 1 -}}
{{- $server := index . 2 -}}
{{- $name := include "service.name" $owner -}}
{{- $secret := get $owner.Values.credentials $server -}}
{{- if and (eq (get $values.users $server) $name) (not (get $values.credentials $server)) }}{{ $_ := set $values.credentials $server $secret }}{{ end -}}
{{- $keys := get (dict "postgres" (keys $owner.Values.databases) "rabbitmq" (list "RABBITMQ_URL") "kafka" list) $server -}}
{{- range $values.secrets -}}
{{- if and (eq .secret (printf "%s-credentials" $name)) (has .key $keys) }}{{ $_ := set . "secret" $secret }}{{ end -}}
{{- end -}}
{{- end }}
