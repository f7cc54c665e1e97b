{{- define "service.name" -}}
{{ .Values.name | default .Chart.Name }}
{{- end }}

{{/* Selector labels. They must never change, because a Deployment's selector is immutable. */}}
{{- define "service.selector" -}}
app.kubernetes.io/name: {{ include "service.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: service
{{- end }}

{{/* Selects the pods that get traffic. In an active-passive service, that is the pod that the operator has labelled as active. */}}
{{- define "service.serving" -}}
{{ include "service.selector" . }}
{{- if .Values.activePassive }}
tradewind.dev/role: active
{{- end }}
{{- end }}

{{/* Labels of the pods. They contain no version, so that a new version of the chart alone restarts no pod. */}}
{{- define "service.podLabels" -}}
{{ include "service.selector" . }}
app.kubernetes.io/part-of: tradewind
{{- if include "service.isProgram" . }}
tradewind.dev/program: "true"
{{- end }}
{{- range $label, $value := merge dict .Values.podLabels (.Values.global.commonLabels | default dict) }}
{{- if has $label (list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" "app.kubernetes.io/part-of") }}{{ fail (printf "%s: podLabels cannot change %s, by which its pods are found" (include "service.name" $) $label) }}{{ end }}
{{ $label }}: {{ $value | quote }}
{{- end }}
{{- end }}

{{- define "service.labels" -}}
{{ include "service.selector" . }}
app.kubernetes.io/part-of: tradewind
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ include "service.labelValue" .Chart.AppVersion }}
helm.sh/chart: {{ printf "service-%s" .Chart.Version | include "service.labelValue" }}
{{- include "service.commonLabels" . }}
{{- end }}

{{/* The labels that the values give to everything, each on a new line. */}}
{{- define "service.commonLabels" -}}
{{- range $label, $value := .Values.global.commonLabels }}
{{ $label }}: {{ $value | quote }}
{{- end }}
{{- end }}

{{- define "service.account" -}}
{{ .Values.serviceAccount.name | default (include "service.name" .) }}
{{- end }}

{{- define "service.image" -}}
{{- $repository := .Values.image.repository | default (printf "tradewind/%s" (include "service.name" .)) -}}
{{- if (.Values.program).image -}}
{{ .Values.program.image }}
{{- else if .Values.image.digest -}}
{{ .Values.global.image.registry }}{{ $repository }}@{{ .Values.image.digest }}
{{- else -}}
{{ .Values.global.image.registry }}{{ $repository }}:{{ .Values.image.tag | default .Values.global.image.tag }}
{{- end -}}
{{- end }}

{{/*
The Secret with the CA certificate of Kafka's brokers. The default is Strimzi's if the brokers belong to its cluster. Empty means
the CAs that Node.js trusts.
*/}}
{{- define "service.kafkaCa" -}}
{{- $cluster := .Values.global.kafka.cluster -}}
{{- $default := hasPrefix (printf "%s-kafka-" $cluster) (include "service.kafkaBrokers" .) | ternary (printf "%s-cluster-ca-cert" $cluster) "" -}}
{{ .Values.global.kafka.caSecret | default $default }}
{{- end }}

{{/* The Secret with the password or the client certificate of the service's Kafka user. */}}
{{- define "service.kafkaSecret" -}}
{{ .Values.credentials.kafka | default (include "service.user" (list . "kafka")) }}
{{- end }}

{{/* Whether the service logs in to Kafka with a client certificate. */}}
{{- define "service.kafkaCertificate" -}}
{{- if and .Values.kafka (eq (.Values.global.kafka.authentication | default "") "tls") }}yes{{ end -}}
{{- end }}

{{- define "service.kafkaBrokers" -}}
{{ .Values.global.kafka.brokers | default (printf "%s-kafka-bootstrap:9093" .Values.global.kafka.cluster) }}
{{- end }}

{{/* A NetworkPolicy peer that selects the pods of the given name. */}}
{{- define "service.peer" -}}
podSelector: { matchLabels: { app.kubernetes.io/name: {{ . }} } }
{{- end }}

{{/* Turns a version into a valid label value. Flux, for one, appends `+` and a digest to a chart's version. */}}
{{- define "service.labelValue" -}}
{{ regexReplaceAll "[^A-Za-z0-9_.-]" . "_" | trunc 63 | trimAll "_.-" | quote }}
{{- end }}

{{/* The values that say where tokens for Kafka come from, as JSON. They are empty unless pods log in with tokens. */}}
{{- define "service.kafkaOauth" -}}
{{- $oauth := dict -}}
{{- if eq (.Values.global.kafka.authentication | default "") "oauthbearer" -}}
{{- $oauth = .Values.global.kafka.oauth | default dict -}}
{{- if eq (empty $oauth.tokenUrl) (empty $oauth.module) }}{{ fail "global.kafka.authentication is oauthbearer: set either global.kafka.oauth.tokenUrl or global.kafka.oauth.module" }}{{ end -}}
{{- end -}}
{{ toJson $oauth }}
{{- end }}

{{/* The labels that Prometheus selects by, as YAML, without those that every resource has. */}}
{{- define "service.monitoringLabels" -}}
{{- $labels := dict -}}
{{- $common := .Values.global.commonLabels | default dict -}}
{{- range $label, $value := .Values.global.monitoring.labels -}}
{{- if not (hasKey $common $label) }}{{ $_ := set $labels $label $value -}}
{{- else if ne (get $common $label) $value }}{{ fail (printf "global.commonLabels and global.monitoring.labels differ in %s" $label) }}{{ end -}}
{{- end -}}
{{ with $labels }}{{ toYaml . }}{{ end }}
{{- end }}
