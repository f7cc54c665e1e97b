apiVersion: v1
kind: Service
metadata:
  name: {{ .Values.name }}
  labels: {{- include "operator.labels" . | nindent 4 }}
spec:
  selector: {{- include "operator.selector" . | nindent 4 }}
  ports:
    - { name: admin, port: 9090, targetPort: admin }
{{- if and .Values.monitor.enabled .Values.global.monitoring.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Values.name }}
  labels: {{- include "operator.labels" . | nindent 4 }}
    {{- with include "operator.monitoringLabels" . }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "operator.selector" . | nindent 6 }}
  endpoints:
    - { port: admin, path: /metrics, interval: {{ .Values.monitor.interval }} }
{{- end }}
{{- if gt (int .Values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Values.name }}
  labels: {{- include "operator.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "operator.selector" . | nindent 6 }}
{{- end }}
