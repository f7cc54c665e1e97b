{{- if and (or (eq .Values.workload "Deployment") (include "service.reportsBreaches" .)) .Values.monitor.enabled .Values.global.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "service.name" . }}
  labels: {{- include "service.labels" . | nindent 4 }}
    {{- with include "service.monitoringLabels" . }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "service.selector" . | replace "component: service" (.Values.activePassive | ternary "component: admin" "component: service") | nindent 6 }}
  endpoints:
    - port: admin
      path: /metrics
      interval: {{ .Values.monitor.interval }}
      {{- if .Values.activePassive }}
      relabelings: [{ targetLabel: service, replacement: {{ include "service.name" . }} }]
      {{- end }}
      # The Prometheus operator sets the label `endpoint` to the port's name, which displaces the metrics' own `endpoint`, a replica's
      # address. These rules restore it.
      metricRelabelings:
        - { sourceLabels: [exported_endpoint], regex: (.+), targetLabel: endpoint }
        - { action: labeldrop, regex: exported_endpoint }
{{- end }}
