{{/* Environment variables whose values are not secret, as JSON. */}}
{{- define "service.plain" -}}
{{- $plain := dict -}}
{{- if eq .Values.workload "Deployment" -}}
{{- $plain = dict "HOST" "0.0.0.0" "DUAL_STACK" "true" "PORT" "8080" "ADMIN_PORT" "9090" "DRAIN_MS" (toString .Values.drain.drainMs) "STOP_WITHIN_MS" (toString .Values.drain.stopWithinMs) -}}
{{- end -}}
{{- $plain = merge $plain (include "service.patience" . | fromJson) -}}
{{- /* `tradewind serve` has no DUAL_STACK: its default is every address of both families. */ -}}
{{- if eq .Chart.Name "oneDatabase" }}{{ $plain = omit $plain "HOST" "DUAL_STACK" }}{{ end -}}
{{- range .Values.asks }}{{ $_ := set $plain (printf "%s_URL" (. | replace "-" "_" | upper)) (include "service.addressOf" (list $ .)) }}{{ end -}}
{{- if .Values.kafka -}}
{{- $plain = merge $plain (dict "KAFKA_BROKERS" (include "service.kafkaBrokers" .)) -}}
{{- if include "service.kafkaCertificate" . -}}
{{- $plain = merge $plain (dict "KAFKA_CERT_FILE" "/etc/tradewind/kafka/tls.crt" "KAFKA_KEY_FILE" "/etc/tradewind/kafka/tls.key") -}}
{{- else -}}
{{- $plain = merge $plain (dict "KAFKA_MECHANISM" (.Values.global.kafka.authentication | default "scram-sha-512") "KAFKA_USERNAME" (include "service.user" (list . "kafka"))) -}}
{{- end -}}
{{- range $name, $value := include "service.kafkaOauth" . | fromJson }}{{ $_ := set $plain (printf "KAFKA_OAUTH_%s" (snakecase $name | upper)) $value }}{{ end -}}
{{- if include "service.kafkaCa" . }}{{ $_ := set $plain "KAFKA_CA_FILE" "/etc/tradewind/ca/kafka.crt" }}{{ else }}{{ $_ := set $plain "KAFKA_TLS" "true" }}{{ end -}}
{{- with .Values.global.kafka.client }}{{ $_ := set $plain "KAFKA_CLIENT" . }}{{ end -}}
{{- with .Values.global.kafka.sessionMs }}{{ $_ := set $plain "KAFKA_SESSION_MS" (int . | toString) }}{{ end -}}
{{- end -}}
{{- if and .Values.rabbitmq .Values.global.rabbitmq.caSecret }}{{ $_ := set $plain "RABBITMQ_CA_FILE" "/etc/tradewind/ca/rabbitmq.crt" }}{{ end -}}
{{- with include "service.tracesTo" . }}{{ $_ := set $plain "OTEL_EXPORTER_OTLP_ENDPOINT" . }}{{ end -}}
{{- if include "service.getsTraces" . }}{{ $plain = merge $plain (dict "TRACES_PORT" "4318" "TRACES_PEERS" (printf "%s-headless:4318" (include "service.name" .))) }}{{ end -}}
{{- if .Values.findsRoutes -}}
{{- $plain = merge $plain (dict "ROUTES_FILE" "/etc/tradewind-routes/routes.json" "ROUTES_PODS" (printf "gateway-routes.%s.svc.%s.:8080" .Release.Namespace .Values.global.clusterDomain)) -}}
{{- $_ := set $plain "ROUTES_SERVICE_URL" (include "service.addressOf" (list . "{name}")) -}}
{{- end -}}
{{- with include "service.pathPrefix" . }}{{ $_ := set $plain "PATH_PREFIX" . }}{{ end -}}
{{- range $variable, $program := .Values.callsPrograms }}{{ $_ := set $plain $variable (include "service.addressOf" (list $ $program)) }}{{ end -}}
{{- if include "service.isProgram" . }}{{ $plain = pick $plain "PORT" }}{{ end -}}
{{- range $name, $value := .Values.settings }}{{ $_ := set $plain $name (include "service.text" $value) }}{{ end -}}
{{- range $name, $value := $plain }}{{ if or (hasKey $.Values.secrets $name) (eq $value "") }}{{ $_ := unset $plain $name }}{{ end }}{{ end -}}
{{ toJson $plain }}
{{- end }}

{{/*
The variables by which a service outwaits the installation of its servers, as JSON. Unlike the chart's other variables they yield
to `global.env`. A pod with `envFrom` gets no START_WITHIN_MS, which would hide a value from there.
*/}}
{{- define "service.patience" -}}
{{- $patience := dict -}}
{{- if and (eq .Values.workload "Deployment") (ne .Chart.Name "oneDatabase") -}}
{{- $patience = dict "START_WITHIN_MS" "900000" "ON_START_REFUSED" "wait" -}}
{{- end -}}
{{- range .Values.global.env }}{{ $_ := unset $patience .name }}{{ end -}}
{{- if include "service.envFrom" . }}{{ $_ := unset $patience "START_WITHIN_MS" }}{{ end -}}
{{ toJson $patience }}
{{- end }}

{{/* The path under which clients reach the gateway, without a slash at its end. */}}
{{- define "service.pathPrefix" -}}
{{- $prefix := .Values.pathPrefix | default "" | trimSuffix "/" -}}
{{- if and $prefix (ne (include "service.name" .) "gateway") (ne .Chart.Name "oneDatabase") }}{{ fail (printf "%s: pathPrefix is for the gateway alone" (include "service.name" .)) }}{{ end -}}
{{ $prefix }}
{{- end }}

{{/* The endpoint to which the service sends traces; empty if it sends none. CronJobs send none. */}}
{{- define "service.tracesTo" -}}
{{- if and .Values.global.traces.enabled (eq .Values.workload "Deployment") }}{{ .Values.global.traces.endpoint | default "http://collector:4318" }}{{ end -}}
{{- end }}

{{/* Whether the platform's own collector sends traces to this service. Each pod receives a share, and queries the other pods for the rest. */}}
{{- define "service.getsTraces" -}}
{{- if and .Values.showsTraces .Values.global.traces.enabled (not .Values.global.traces.endpoint) }}yes{{ end -}}
{{- end }}

{{/*
The address at which a service calls another. With `balances`, that is the other service's pods, with its Service as a fallback
while no pod can be reached, as when DNS lags behind. `(list scope name)`
*/}}
{{- define "service.addressOf" -}}
{{- $scope := index . 0 -}}
{{- $service := printf "http://%s:8080" (index . 1) -}}
{{- if $scope.Values.balances -}}
dns+http://{{ index . 1 }}-headless.{{ $scope.Release.Namespace }}.svc.{{ $scope.Values.global.clusterDomain }}.:8080,standby+{{ $service }}
{{- else -}}
{{ $service }}
{{- end -}}
{{- end }}

{{/* Formats a value as text. Helm reads whole numbers as floats, and would print a large one with an exponent. */}}
{{- define "service.text" -}}
{{- if and (kindIs "float64" .) (eq . (floor .)) }}{{ printf "%.0f" . }}{{ else }}{{ toString . }}{{ end -}}
{{- end }}

{{/* Environment variables that come from Secrets, as JSON: each name maps to a Secret and a key. */}}
{{- define "service.hidden" -}}
{{- $hidden := dict -}}
{{- range $name, $_ := .Values.databases }}{{ $_ := set $hidden $name (dict "secret" (include "service.secretOf" (list $ "postgres")) "key" $name) }}{{ end -}}
{{- if .Values.rabbitmq }}{{ $_ := set $hidden "RABBITMQ_URL" (dict "secret" (include "service.secretOf" (list . "rabbitmq")) "key" "RABBITMQ_URL") }}{{ end -}}
{{- if and .Values.kafka (not (include "service.kafkaCertificate" .)) (not (include "service.kafkaOauth" . | fromJson).module) }}{{ $_ := set $hidden "KAFKA_PASSWORD" (dict "secret" (include "service.kafkaSecret" .) "key" "password") }}{{ end -}}
{{- if .Values.callers }}{{ $_ := set $hidden "CALLERS_SECRET" (dict "secret" "callers" "key" "secret" "optional" true) }}{{ end -}}
{{- if .Values.callers }}{{ $_ := set $hidden "CALLERS_SECRET_ACCEPTED" (dict "secret" "callers" "key" "accepted" "optional" true) }}{{ end -}}
{{- if include "service.isProgram" . }}{{ $hidden = dict "TRADEWIND_SECRET" (dict "secret" (printf "%s-credentials" (include "service.name" .)) "key" "TRADEWIND_SECRET") }}{{ end -}}
{{- range $name, $from := .Values.secrets }}{{ $_ := set $hidden $name $from }}{{ end -}}
{{- range $name, $_ := .Values.settings }}{{ if not (hasKey $.Values.secrets $name) }}{{ $_ := unset $hidden $name }}{{ end }}{{ end -}}
{{ toJson $hidden }}
{{- end }}

{{/* All variables of the service. */}}
{{- define "service.environment" -}}
{{- $variables := include "service.variables" (list . (include "service.hidden" . | fromJson) (include "service.plain" . | fromJson)) -}}
{{- if and .Values.requires (not (include "service.envFrom" .)) -}}
{{- $missing := .Values.requires -}}
{{- range fromYamlArray $variables }}{{ $missing = without $missing .name }}{{ end -}}
{{- with $missing }}{{ fail (printf "%[1]s cannot start without %[2]s: set %[1]s.settings or %[1]s.secrets, or %[1]s.requires to [] if the pod gets that elsewhere" $.Chart.Name (join ", " .)) }}{{ end -}}
{{- end -}}
{{ $variables }}
{{- end }}

{{/*
A container's environment variables, without duplicates. Precedence: `env`, then the chart's variables, then `global.env`. Takes
`(list scope hidden plain)`: the chart's variables from Secrets, and its plain ones, each by name.
*/}}
{{- define "service.variables" -}}
{{- $scope := index . 0 -}}
{{- $hidden := index . 1 -}}
{{- $plain := index . 2 -}}
{{- $known := keys $hidden $plain -}}
{{- range $scope.Values.env -}}
{{- if has .name (list "HOST" "PORT" "ADMIN_PORT") }}{{ fail (printf "%s: env cannot change %s, which probes and Services rely on" (include "service.name" $scope) .name) }}{{ end -}}
{{- $known = append $known .name }}{{ $_ := unset $hidden .name }}{{ $_ := unset $plain .name -}}
{{- end -}}
{{- range $name, $from := $hidden }}
- name: {{ $name }}
  valueFrom: { secretKeyRef: { name: {{ $from.secret }}, key: {{ $from.key }}{{ if $from.optional }}, optional: true{{ end }} } }
{{- end }}
{{- range $name, $value := $plain }}
- { name: {{ $name }}, value: {{ $value | quote }} }
{{- end }}
{{- range (include "service.shared" (list $scope "env") | fromJsonArray) }}{{ if not (has .name $known) }}
- {{ toYaml . | nindent 2 | trim }}
{{- end }}{{ end }}
{{- with $scope.Values.env }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "service.envFrom" -}}
{{- with concat (include "service.shared" (list . "envFrom") | fromJsonArray) .Values.envFrom -}}
envFrom: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/*
Whether the migration Job can run. Before an upgrade, the Job runs as a hook, ahead of that upgrade's resources. It is therefore
skipped if the upgrade adds the ServiceAccount, a database or its cluster, or changes a database's address or password.
*/}}
{{- define "service.migrates" -}}
{{- $missing := list -}}
{{- if not .Release.IsInstall -}}
{{- if not (lookup "v1" "ServiceAccount" .Release.Namespace (include "service.account" .)) }}{{ $missing = append $missing "its account" }}{{ end -}}
{{- range include "service.clusters" . | fromJsonArray }}{{ if not (lookup "v1" "Service" $.Release.Namespace (printf "%s-rw" .)) }}{{ $missing = append $missing . }}{{ end }}{{ end -}}
{{- $ours := include "service.connections" . | fromJson -}}
{{- range $name, $from := include "service.hidden" . | fromJson -}}
{{- $there := lookup "v1" "Secret" $.Release.Namespace $from.secret | default dict -}}
{{- $has := get ($there.data | default dict) $from.key | b64dec -}}
{{- if and (hasKey $.Values.databases $name) (or (not $has) (and (hasKey $ours $name) (ne $has (get $ours $name)))) }}{{ $missing = append $missing $name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- if not $missing }}yes{{ end -}}
{{- end }}
