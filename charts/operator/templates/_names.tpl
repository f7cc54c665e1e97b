{{- define "operator.selector" -}}
app.kubernetes.io/name: {{ .Values.name }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: operator
{{- end }}

{{- define "operator.labels" -}}
{{ include "operator.selector" . }}
app.kubernetes.io/part-of: tradewind
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ include "operator.labelValue" .Chart.AppVersion }}
helm.sh/chart: {{ printf "operator-%s" .Chart.Version | include "operator.labelValue" }}
{{- with .Values.global.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "operator.account" -}}
{{ (.Values.serviceAccount).name | default .Values.name }}
{{- end }}

{{/* The name of the PriorityClass that the chart creates, if any. Such a class belongs to no namespace, and its value cannot be changed. */}}
{{- define "operator.ownPriorityClass" -}}
{{- if and (int .Values.priority) (not .Values.priorityClassName) (not .Values.global.priorityClassName) -}}
{{ .Release.Namespace }}.{{ .Values.name }}.{{ int .Values.priority }}
{{- end -}}
{{- end }}

{{- define "operator.image" -}}
{{- $image := .Values.image -}}
{{ .Values.global.image.registry }}{{ $image.repository }}{{ $image.digest | empty | ternary (printf ":%s" ($image.tag | default .Values.global.image.tag)) (printf "@%s" $image.digest) }}
{{- end }}

{{/* Returns JSON with the addresses of Kafka's `brokers`, and `ca`, the Secret with their CA certificate. */}}
{{- define "operator.kafka" -}}
{{- $global := .Values.global.kafka | default dict -}}
{{- $cluster := $global.cluster | default "kafka" -}}
{{- $brokers := .Values.kafka.brokers | default $global.brokers | default (printf "%s-kafka-bootstrap:9093" $cluster) -}}
{{- /* If no value mentions Kafka, there may be no Kafka, so the pods must not wait for its CA Secret. */ -}}
{{- $isWanted := or $global .Values.kafka.brokers .Values.kafka.username .Values.kafka.certificateSecret | empty | not -}}
{{- $own := and $isWanted (hasPrefix (printf "%s-kafka-" $cluster) $brokers) | ternary (printf "%s-cluster-ca-cert" $cluster) "" -}}
{{ dict "brokers" $brokers "ca" (.Values.kafka.caSecret | default $global.caSecret | default $own) | toJson }}
{{- end }}

{{/* How the operator logs in to Kafka, as JSON: `username`, `mechanism`, `oauth` and `passwordSecret`; `certificateSecret` and `certificateName`. */}}
{{- define "operator.kafkaLogin" -}}
{{- $own := .Values.kafka -}}
{{- $global := .Values.global.kafka | default dict -}}
{{- $method := eq $own.mechanism "scram-sha-512" | ternary ($global.authentication | default $own.mechanism) $own.mechanism -}}
{{- $secret := $own.passwordSecret | default $own.username -}}
{{- $login := dict "certificateSecret" $own.certificateSecret "certificateName" ($own.certificateName | default $global.certificateName | default "tls") -}}
{{- if eq $method "tls" }}{{ $_ := set $login "certificateSecret" ($own.certificateSecret | default $secret) -}}
{{- else }}{{ $login = merge $login (dict "username" $own.username "mechanism" $method "passwordSecret" $secret) }}{{ end -}}
{{- $_ := set $login "oauth" (eq $method "oauthbearer" | ternary ($global.oauth | default dict) dict) -}}
{{ toJson $login }}
{{- end }}

{{/* Returns the Secrets with the servers' CA certificates as JSON, by the name of the file that each is mounted as. */}}
{{- define "operator.authorities" -}}
{{- $found := dict -}}
{{- with (include "operator.kafka" . | fromJson).ca }}{{ $_ := set $found "ca.crt" . }}{{ end -}}
{{- if .Values.rabbitmq.secret }}
{{- with .Values.rabbitmq.caSecret | default (.Values.global.rabbitmq | default dict).caSecret }}{{ $_ := set $found "rabbitmq.crt" . }}{{ end -}}
{{- end -}}
{{ toJson $found }}
{{- end }}

{{- define "operator.prometheus" -}}
{{- $monitoring := .Values.global.monitoring -}}
{{ .Values.prometheus.url | default ($monitoring.enabled | ternary (printf "http://prometheus-operated.%s:9090" $monitoring.namespace) "") }}
{{- end }}

{{/* Turns a version into a valid label value. Flux, for one, appends `+` and a digest to a chart's version. */}}
{{- define "operator.labelValue" -}}
{{ regexReplaceAll "[^A-Za-z0-9_.-]" . "_" | trunc 63 | trimAll "_.-" | quote }}
{{- end }}

{{/* The labels that Prometheus selects by, as YAML, without those that every resource has. */}}
{{- define "operator.monitoringLabels" -}}
{{- $labels := dict -}}
{{- $common := .Values.global.commonLabels | default dict -}}
{{- range $label, $value := .Values.global.monitoring.labels -}}
{{- if not (hasKey $common $label) }}{{ $_ := set $labels $label $value -}}
{{- else if ne (get $common $label) $value }}{{ fail (printf "global.commonLabels and global.monitoring.labels differ in %s" $label) }}{{ end -}}
{{- end -}}
{{ with $labels }}{{ toYaml . }}{{ end }}
{{- end }}
