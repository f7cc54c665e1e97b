{{- if .Values.global.networkPolicy.enabled }}
# Denies all traffic except the following. The selector also matches the pods of the migration Job.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "service.name" . }}
  labels: {{- include "service.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: {{ include "service.name" . }}
      app.kubernetes.io/instance: {{ .Release.Name }}
  policyTypes: [Ingress, Egress]
  {{- with include "service.ingressRules" . | trim }}
  ingress:
    {{- . | nindent 4 }}
  {{- end }}
  egress:
    {{- include "service.toDns" . | nindent 4 }}
    {{- range include "service.clusters" . | fromJsonArray }}
    - to: [{ podSelector: { matchLabels: { cnpg.io/cluster: {{ . }} } } }]
      ports: [{ port: 5432, protocol: TCP }]
    {{- end }}
    {{- if and .Values.databases (not (include "service.onCloudNativePG" .)) }}
    - to: {{- .Values.global.postgres.peers | default (list (include "service.peer" "postgres" | fromYaml)) | toYaml | nindent 8 }}
      ports: [{ port: {{ empty .Values.global.postgres.peers | ternary 5432 .Values.global.postgres.port }}, protocol: TCP }]
    {{- end }}
    {{- if .Values.rabbitmq }}
    - to: {{- .Values.global.rabbitmq.peers | default (list (include "service.peer" "rabbitmq" | fromYaml)) | toYaml | nindent 8 }}
      ports: [{ port: {{ empty .Values.global.rabbitmq.peers | ternary 5671 .Values.global.rabbitmq.port }}, protocol: TCP }]
    {{- end }}
    {{- if and (eq (get .Values.settings "RABBITMQ_MANAGEMENT_URL" | toString) "https://rabbitmq:15671") (not .Values.network.egress) }}
    - to: [{ {{- include "service.peer" "rabbitmq" -}} }]
      ports: [{ port: 15671, protocol: TCP }]
    {{- end }}
    {{- if .Values.kafka }}
    {{- include "service.toKafka" . | nindent 4 }}
    {{- end }}
    {{- with concat .Values.asks .Values.reaches (.Values.callsPrograms | default dict | values | sortAlpha) }}
    - to:
        {{- range . }}
        - podSelector: { matchLabels: { app.kubernetes.io/name: {{ . }} } }
        {{- end }}
      ports: [{ port: 8080, protocol: TCP }]
    {{- end }}
    {{- with include "service.tracesTo" . }}
    - ports: [{ port: {{ urlParse . | include "service.portOf" }}, protocol: TCP }]
      {{- with $.Values.global.traces.endpoint | empty | not | ternary $.Values.global.traces.peers (list (include "service.peer" "collector" | fromYaml)) }}
      to: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- with include "service.collectorPort" . }}
    - ports: [{ port: {{ . }}, protocol: TCP }]
      {{- with $.Values.global.traces.peers }}
      to: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- if include "service.getsTraces" . }}
    - to: [{ {{- include "service.peer" (include "service.name" .) -}} }]
      ports: [{ port: 4318, protocol: TCP }]
    {{- end }}
    {{- with include "service.issuerPort" . }}
    # A NetworkPolicy cannot name a host, so the port of the identity provider is open for any address.
    - ports: [{ port: {{ . }}, protocol: TCP }]
    {{- end }}
    {{- range include "service.outsidePorts" . | fromJsonArray }}
    - ports: [{ port: {{ . }}, protocol: TCP }]
    {{- end }}
    {{- with concat .Values.network.egress .Values.global.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
