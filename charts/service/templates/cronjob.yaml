{{- if and (eq .Values.workload "CronJob") (not .Values.borrowsCredentials) }}
{{- include "service.cronJob" . }}
{{- end }}
{{- if include "service.reportsBreaches" . }}
---
# Prometheus finds the pods of the Jobs by this Service.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "service.name" . }}
  labels: {{- include "service.labels" . | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "service.selector" . | nindent 4 }}
  ports: [{ name: admin, port: 9090, targetPort: admin }]
{{- end }}
