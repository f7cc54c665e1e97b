{{/* The environment variables that the chart sets, as a container's `env` list. */}}
{{- define "operator.variables" -}}
{{- $kafka := include "operator.kafka" . | fromJson }}
{{- $login := include "operator.kafkaLogin" . | fromJson }}
{{- $authorities := include "operator.authorities" . | fromJson }}
- name: NAMESPACE
  valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
- name: POD_NAME
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- { name: MALLOC_ARENA_MAX, value: "2" }
- { name: HOST, value: 0.0.0.0 }
- { name: DUAL_STACK, value: "true" }
- { name: LOG_LEVEL, value: {{ .Values.logLevel | quote }} }
- { name: SIGNALS_EVERY_MS, value: {{ .Values.signalsEveryMs | quote }} }
- { name: LEASE_SECONDS, value: {{ .Values.leaseSeconds | default 2 | quote }} }
- { name: KAFKA_BROKERS, value: {{ $kafka.brokers | quote }} }
{{- range $name, $value := $login.oauth }}{{ if $value }}
- { name: KAFKA_OAUTH_{{ snakecase $name | upper }}, value: {{ $value | quote }} }
{{- end }}{{ end }}
{{- if $login.oauth.module }}
- { name: KAFKA_MECHANISM, value: oauthbearer }
{{- else if $login.username }}
- { name: KAFKA_MECHANISM, value: {{ $login.mechanism }} }
- { name: KAFKA_USERNAME, value: {{ $login.username | quote }} }
- name: KAFKA_PASSWORD
  valueFrom: { secretKeyRef: { name: {{ $login.passwordSecret }}, key: password } }
{{- end }}
{{- if $login.certificateSecret }}
- { name: KAFKA_CERT_FILE, value: /etc/tradewind/kafka/tls.crt }
- { name: KAFKA_KEY_FILE, value: /etc/tradewind/kafka/tls.key }
{{- end }}
{{- if $kafka.ca }}
- { name: KAFKA_CA_FILE, value: /etc/tradewind/ca.crt }
{{- else if .Values.kafka.tls }}
- { name: KAFKA_TLS, value: "true" }
{{- end }}
{{- with .Values.rabbitmq.secret }}
- name: RABBITMQ_URL
  valueFrom: { secretKeyRef: { name: {{ . }}, key: RABBITMQ_URL, optional: true } }
{{- end }}
{{- with .Values.rabbitmq.managementUrl }}
- { name: RABBITMQ_MANAGEMENT_URL, value: {{ . | quote }} }
{{- end }}
{{- if hasKey $authorities "rabbitmq.crt" }}
- { name: RABBITMQ_CA_FILE, value: /etc/tradewind/rabbitmq.crt }
{{- end }}
{{- with include "operator.prometheus" . }}
- { name: PROMETHEUS_URL, value: {{ . | quote }} }
{{- end }}
{{- end }}
