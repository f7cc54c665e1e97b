{{- if eq .Values.workload "Deployment" }}
{{- $service := .Values.service }}
{{- $outside := ne $service.type "ClusterIP" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "service.name" . }}
  labels: {{- include "service.labels" . | nindent 4 }}
  {{- if and $service.annotations (not $outside) }}
  annotations: {{- toYaml $service.annotations | nindent 4 }}
  {{- end }}
spec:
  {{- with $service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  selector: {{- include "service.serving" . | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
    {{- if not (include "service.isProgram" .) }}
    - { name: admin, port: 9090, targetPort: admin }
    {{- end }}
{{- if .Values.activePassive }}
---
# This Service lets Prometheus scrape the standby pods too.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "service.name" . }}-admin
  labels: {{- include "service.labels" . | replace "component: service" "component: admin" | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "service.selector" . | nindent 4 }}
  ports:
    - { name: admin, port: 9090, targetPort: admin }
{{- end }}
{{- if .Values.callers }}
---
# A headless Service with the addresses of the ready pods, for callers that balance their own requests.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "service.name" . }}-headless
  labels: {{- include "service.labels" . | replace "component: service" "component: headless" | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "service.serving" . | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
{{- end }}
{{- if $outside }}
---
# The Service for clients outside the cluster, which does not expose the admin port.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "service.name" . }}-external
  labels: {{- include "service.labels" . | replace "component: service" "component: external" | nindent 4 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  selector: {{- include "service.serving" . | nindent 4 }}
  ports:
    - name: http
      port: {{ $service.port }}
      targetPort: http
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
  {{- range $field := list "ipFamilyPolicy" "externalTrafficPolicy" "loadBalancerClass" "loadBalancerIP" "loadBalancerSourceRanges" }}
  {{- with get $service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
{{- end }}
{{- end }}
