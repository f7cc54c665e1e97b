{{/* The DNS names of a server, as JSON. `(list scope server)` */}}
{{- define "platform.hosts" -}}
{{- $scope := index . 0 -}}
{{- $name := index . 1 -}}
{{- $namespace := $scope.Release.Namespace -}}
{{- $nodes := printf "*.%s-nodes.%s.svc.%s" $name $namespace $scope.Values.global.clusterDomain -}}
{{ list $name (printf "%s.%s" $name $namespace) (printf "%s.%s.svc" $name $namespace) (printf "%s.%s.svc.%s" $name $namespace $scope.Values.global.clusterDomain) $nodes "localhost" | toJson }}
{{- end }}

{{/*
A server's TLS Secret as JSON: `data` as text, and `annotations` that record its hosts, CA and renewal time. The certificate in
the cluster is kept until its hosts or the CA change or it is due for renewal.
*/}}
{{- define "platform.certificate" -}}
{{- $scope := index . 0 -}}
{{- $name := index . 1 -}}
{{- $memo := printf "madeFor-%s" $name -}}
{{- if not (hasKey $scope.Values $memo) -}}
{{- $authority := include "service.authority" $scope | fromJson -}}
{{- $hosts := include "platform.hosts" . -}}
{{- $wanted := dict "tradewind/hosts" (sha256sum $hosts) "tradewind/authority" (sha256sum (get $authority "tls.crt")) -}}
{{- $secret := lookup "v1" "Secret" $scope.Release.Namespace (printf "%s-tls" $name) | default dict -}}
{{- $notes := dig "metadata" "annotations" dict $secret -}}
{{- $good := and (eq (get $notes "tradewind/hosts") (get $wanted "tradewind/hosts")) (eq (get $notes "tradewind/authority") (get $wanted "tradewind/authority")) (gt (get $notes "tradewind/renew-after" | int64) (now | unixEpoch | int64)) -}}
{{- if $good -}}
{{- $data := dict -}}
{{- range $file, $text := $secret.data }}{{ $_ := set $data $file ($text | b64dec) }}{{ end -}}
{{- $_ := set $wanted "tradewind/renew-after" (get $notes "tradewind/renew-after") -}}
{{- $_ := set $scope.Values $memo (dict "data" $data "annotations" $wanted) -}}
{{- else -}}
{{- $ca := buildCustomCert (get $authority "tls.crt" | b64enc) (get $authority "tls.key" | b64enc) -}}
{{- $made := genSignedCert $name (list "127.0.0.1") (fromJsonArray $hosts) (int $scope.Values.certificates.serverDays) $ca -}}
{{- $_ := set $wanted "tradewind/renew-after" (add (now | unixEpoch | int64) (mul $scope.Values.certificates.renewAfterDays 86400) | toString) -}}
{{- $_ := set $scope.Values $memo (dict "data" (dict "tls.crt" $made.Cert "tls.key" $made.Key "ca.crt" (get $authority "tls.crt")) "annotations" $wanted) -}}
{{- end -}}
{{- end -}}
{{ get $scope.Values $memo | toJson }}
{{- end }}

{{- define "platform.certificateSecret" -}}
{{- $made := include "platform.certificate" . | fromJson -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ index . 1 }}-tls
  labels: {{- include "platform.labels" . | nindent 4 }}
  annotations:
    {{- toYaml $made.annotations | nindent 4 }}
    tradewind/ends: {{ include "platform.certificateEnd" . | quote }}
    {{- include "service.keep" . | nindent 4 }}
type: kubernetes.io/tls
stringData: {{- toYaml $made.data | nindent 2 }}
{{- end }}

{{/*
When a server's certificate expires, in epoch seconds. The time comes from an annotation of the Secret, or is computed for a
Secret that was stored without it.
*/}}
{{- define "platform.certificateEnd" -}}
{{- $scope := index . 0 -}}
{{- $days := $scope.Values.certificates -}}
{{- $renewed := get (include "platform.certificate" . | fromJson).annotations "tradewind/renew-after" -}}
{{- $notes := dig "metadata" "annotations" dict (lookup "v1" "Secret" $scope.Release.Namespace (printf "%s-tls" (index . 1)) | default dict) -}}
{{- $said := eq $renewed (get $notes "tradewind/renew-after") | ternary (get $notes "tradewind/ends") "" -}}
{{ $said | default (add (int64 $renewed) (mul (sub $days.serverDays $days.renewAfterDays) 86400)) }}
{{- end }}

{{/*
The Secrets with generated certificates, as JSON: `ends` is the day of expiry in epoch seconds, and `warn` is how many seconds
earlier the alert fires.
*/}}
{{- define "platform.certificateEnds" -}}
{{- $found := list -}}
{{- $signs := false -}}
{{- range $server := list "postgres" "rabbitmq" -}}
{{- if and (include "platform.runsServices" $) (include "platform.runsPods" (list $ $server)) (include "service.generates" (list $ (printf "%s-tls" $server))) -}}
{{- $signs = true -}}
{{- $found = append $found (dict "secret" (printf "%s-tls" $server) "ends" (include "platform.certificateEnd" (list $ $server)) "days" $.Values.certificates.serverDays) -}}
{{- end -}}
{{- end -}}
{{- if and $signs (include "service.generates" (list . "servers-authority")) -}}
{{- $there := lookup "v1" "Secret" .Release.Namespace "servers-authority" | default dict -}}
{{- $made := now -}}
{{- with dig "metadata" "creationTimestamp" "" $there }}{{ $made = toDate "2006-01-02T15:04:05Z" . }}{{ end -}}
{{- $found = append $found (dict "secret" "servers-authority" "ends" (add ($made | unixEpoch) (mul .Values.global.authorityDays 86400)) "days" .Values.global.authorityDays) -}}
{{- end -}}
{{- range $found -}}
{{- $_ := set . "ends" (mul (div (int64 .ends) 86400) 86400 | toString) -}}
{{- $_ := set . "warn" (mul (min 30 (div (int64 .days) 5)) 86400 | toString) -}}
{{- end -}}
{{ $found | toJson }}
{{- end }}
