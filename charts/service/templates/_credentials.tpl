{{/* The user that the service logs in as on a server. `(list scope server)` */}}
{{- define "service.user" -}}
{{- $scope := index . 0 -}}
{{ get $scope.Values.users (index . 1) | default (include "service.name" $scope) }}
{{- end }}

{{/* Name of the Secret with that user's credentials. `(list scope server)` */}}
{{- define "service.secretOf" -}}
{{ get (index . 0).Values.credentials (index . 1) | default (printf "%s-credentials" (include "service.user" .)) }}
{{- end }}

{{/*
Whether the service uses a server with credentials that the charts generate: its own, or those of the service whose user it
shares. `(list scope server)`
*/}}
{{- define "service.givenTo" -}}
{{- $scope := index . 0 -}}
{{- $secret := include "service.secretOf" . -}}
{{- $uses := get $scope.Values (eq (index . 1) "postgres" | ternary "databases" (index . 1)) -}}
{{- if and $uses (eq $secret (printf "%s-credentials" (include "service.user" .))) (include "service.generates" (list $scope $secret)) -}}yes{{- end -}}
{{- end }}

{{/* Whether the service's own Secret holds its credentials for a server. `(list scope server)` */}}
{{- define "service.makes" -}}
{{- if and (include "service.givenTo" .) (eq (include "service.user" .) (include "service.name" (index . 0))) -}}yes{{- end -}}
{{- end }}

{{/* The part of a database's connection string that follows the password. `(list scope database)` */}}
{{- define "service.databaseAddress" -}}
{{- $postgres := (first .).Values.global.postgres -}}
{{- with include "service.clusterOf" (list $postgres (last .)) -}}
{{ . }}-rw:5432/{{ last $ }}?sslmode=verify-full&sslrootcert=/etc/tradewind/ca/{{ . }}.crt
{{- else -}}
{{- $hosts := list -}}
{{- range splitList "," $postgres.host }}{{ $hosts = append $hosts (printf "%s:%d" (trim .) (int $postgres.port)) }}{{ end -}}
{{ join "," $hosts }}/{{ last . }}?sslmode=verify-full{{ if $postgres.caSecret }}&sslrootcert=/etc/tradewind/ca/postgres.crt{{ end }}
{{- end -}}
{{- end }}

{{/* Connection strings by environment variable, as JSON. Only those from Secrets that the charts generate are included. */}}
{{- define "service.connections" -}}
{{- $found := dict -}}
{{- if include "service.givenTo" (list . "postgres") -}}
{{- $user := include "service.user" (list . "postgres") -}}
{{- $password := include "service.password" (list . (printf "%s-credentials" $user) "postgres-password") -}}
{{- range $variable, $database := .Values.databases -}}
{{- $_ := set $found $variable (printf "postgres://%s:%s@%s" (replace "-" "_" $user) $password (include "service.databaseAddress" (list $ $database))) -}}
{{- end -}}
{{- end -}}
{{- if include "service.givenTo" (list . "rabbitmq") -}}
{{- $rabbitmq := .Values.global.rabbitmq -}}
{{- $user := include "service.user" (list . "rabbitmq") -}}
{{- $password := include "service.password" (list . (printf "%s-credentials" $user) "rabbitmq-password") -}}
{{- $_ := set $found "RABBITMQ_URL" (printf "amqps://%s:%s@%s:%d/%s" $user $password $rabbitmq.host (int $rabbitmq.port) $rabbitmq.vhost) -}}
{{- end -}}
{{ toJson $found }}
{{- end }}

{{/* Content of the service's own Secret, as JSON: passwords, and the connection strings that contain them. */}}
{{- define "service.credentials" -}}
{{- $made := dict -}}
{{- $connections := include "service.connections" . | fromJson -}}
{{- $secret := printf "%s-credentials" (include "service.name" .) -}}
{{- if include "service.makes" (list . "postgres") -}}
{{- $_ := set $made "postgres-password" (include "service.password" (list . $secret "postgres-password")) -}}
{{- range $variable, $_ := .Values.databases }}{{ $_ := set $made $variable (get $connections $variable) }}{{ end -}}
{{- end -}}
{{- if include "service.makes" (list . "rabbitmq") -}}
{{- $_ := set $made "rabbitmq-password" (include "service.password" (list . $secret "rabbitmq-password")) -}}
{{- $_ := set $made "RABBITMQ_URL" (get $connections "RABBITMQ_URL") -}}
{{- end -}}
{{- if and (include "service.isProgram" .) (include "service.generates" (list . $secret)) -}}
{{- $_ := set $made "TRADEWIND_SECRET" (include "service.password" (list . $secret "TRADEWIND_SECRET")) -}}
{{- end -}}
{{ toJson $made }}
{{- end }}

{{/*
All values that the pods read from Secrets, as JSON. Their checksum restarts the pods when a value changes. The Secrets of
Strimzi and CloudNativePG are left out: they appear only after the first installation, so the first upgrade would restart the pods for nothing.
*/}}
{{- define "service.told" -}}
{{- $told := include "service.connections" . | fromJson -}}
{{- $known := list (include "service.user" (list . "kafka")) (printf "%s-cluster-ca-cert" .Values.global.kafka.cluster) -}}
{{- range list "postgres" "rabbitmq" }}{{ if include "service.givenTo" (list $ .) }}{{ $known = append $known (include "service.secretOf" (list $ .)) }}{{ end }}{{ end -}}
{{- range include "service.clusters" . | fromJsonArray }}{{ $known = append $known (printf "%s-ca" .) }}{{ end -}}
{{- with include "service.serveConnections" . | fromJson }}{{ $told = merge $told . }}{{ $known = append $known "database" }}{{ end -}}
{{- $read := concat (include "service.hidden" . | fromJson | values) (values .Values.files) -}}
{{- range include "service.authorities" . | fromJson }}{{ $read = append $read (dict "secret" . "key" "ca.crt") }}{{ end -}}
{{- range $read -}}
{{- if not (has .secret $known) }}{{ $_ := set $told (printf "%s/%s" .secret .key) (include "service.content" (list $ .secret .key)) }}{{ end -}}
{{- end -}}
{{ toJson $told }}
{{- end }}
