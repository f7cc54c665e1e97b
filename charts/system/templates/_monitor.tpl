{{/* A ServiceMonitor for the port `prometheus` of a server's Service. `(list scope server)` */}}
{{- define "platform.serverMonitor" -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ index . 1 }}
  labels: {{- include "platform.labels" . | nindent 4 }}
    {{- with include "service.monitoringLabels" (index . 0) }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "platform.selector" . | nindent 6 }}
  endpoints: [{ port: prometheus, path: /metrics, interval: 15s }]
{{- end }}
