{{/* The egress rule for DNS. Without `global.dns.peers` it allows any address, since pods or the node itself may answer. */}}
{{- define "service.toDns" -}}
- ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
  {{- with .Values.global.dns.peers }}
  to: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{/* The egress rules for Kafka's brokers, and for the port of their token endpoint. */}}
{{- define "service.toKafka" -}}
- to: {{- .Values.global.kafka.peers | default (list (dict "podSelector" (dict "matchLabels" (dict "strimzi.io/cluster" .Values.global.kafka.cluster "strimzi.io/name" (printf "%s-kafka" .Values.global.kafka.cluster))))) | toYaml | nindent 4 }}
  {{- $ports := list }}
  {{- range include "service.kafkaBrokers" . | splitList "," | compact }}{{ $ports = append $ports (splitList ":" . | last | trim) }}{{ end }}
  ports:
    {{- range uniq $ports }}
    - { port: {{ . }}, protocol: TCP }
    {{- end }}
{{- with (include "service.kafkaOauth" . | fromJson).tokenUrl }}
- ports: [{ port: {{ include "service.portOf" (urlParse .) }}, protocol: TCP }]
{{- end }}
{{- end }}

{{/* Whether the service is exposed to clients outside the cluster. */}}
{{- define "service.exposed" -}}
{{- if or .Values.ingress.enabled .Values.httpRoute.enabled (ne .Values.service.type "ClusterIP") }}yes{{ end -}}
{{- end }}

{{/* The port of a parsed URL, or the default port of its scheme. */}}
{{- define "service.portOf" -}}
{{ regexFind ":[0-9]+$" .host | trimPrefix ":" | default (eq .scheme "http" | ternary "80" "443") }}
{{- end }}

{{/* The port of the token issuer, if the gateway fetches keys from an issuer outside the platform. */}}
{{- define "service.issuerPort" -}}
{{- with get .Values.settings "TOKENS_JWKS_URL" -}}
{{- $url := urlParse . -}}
{{- $host := $url.host | splitList ":" | first | splitList "." -}}
{{- $here := eq (len $host) 1 | ternary $.Release.Namespace (append $host "" | rest | first) | eq $.Release.Namespace -}}
{{- if not (and $here (has (first $host) (concat $.Values.asks $.Values.reaches))) -}}
{{ include "service.portOf" $url }}
{{- end -}}
{{- end -}}
{{- end }}

{{/* The port of a collector that OpenTelemetry's variables name in `env` or `global.env`. Empty if the values have their own egress rules. */}}
{{- define "service.collectorPort" -}}
{{- $given := dict -}}
{{- if not (include "service.tracesTo" .) }}{{ range .Values.global.env }}{{ $_ := set $given .name .value }}{{ end }}{{ end -}}
{{- range .Values.global.env }}{{ if eq .name "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT" }}{{ $_ := set $given .name .value }}{{ end }}{{ end -}}
{{- range .Values.env }}{{ $_ := set $given .name .value }}{{ end -}}
{{- $url := get $given "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT" | default (get $given "OTEL_EXPORTER_OTLP_ENDPOINT") | toString -}}
{{- if and (eq .Values.workload "Deployment") (not (or .Values.network.egress .Values.global.networkPolicy.egress)) -}}
{{- with regexFind "^https?://[^/?#]+" $url -}}
{{ include "service.portOf" (dict "host" . "scheme" (splitList ":" . | first)) }}
{{- end -}}
{{- end -}}
{{- end }}

{{/* The ingress rules of the service's NetworkPolicy. */}}
{{- define "service.ingressRules" -}}
{{- with .Values.callers }}
- from:
    {{- range . }}
    - podSelector: { matchLabels: { app.kubernetes.io/name: {{ . }} } }
    {{- end }}
  ports: [{ port: 8080, protocol: TCP }]
{{- end }}
{{- if include "service.getsTraces" . }}
- from: [{ {{- include "service.peer" "collector" -}} }, { {{- include "service.peer" (include "service.name" .) -}} }]
  ports: [{ port: 4318, protocol: TCP }]
{{- end }}
{{- if or .Values.clients (include "service.exposed" .) }}
- ports: [{ port: 8080, protocol: TCP }]
  {{- with .Values.clients }}
  from: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if and .Values.monitor.enabled .Values.global.monitoring.enabled }}
- from:
    - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: {{ .Values.global.monitoring.namespace }} } }
      podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } }
  ports: [{ port: 9090, protocol: TCP }]
{{- end }}
{{- with concat .Values.network.ingress .Values.global.networkPolicy.ingress }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}
