{{- define "platform.render.collector" }}
{{- if include "platform.collects" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: collector
  labels: {{- include "platform.labels" (list . "collector") | nindent 4 }}
data:
  collector.yaml: |
{{ include "platform.collectorConfig" . | indent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: collector
  labels: {{- include "platform.labels" (list . "collector") | nindent 4 }}
spec:
  selector: {{- include "platform.selector" (list . "collector") | nindent 4 }}
  ports: [{ name: otlp-http, port: 4318, targetPort: otlp-http }]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: collector
  labels: {{- include "platform.labels" (list . "collector") | nindent 4 }}
automountServiceAccountToken: false
{{- if .Values.global.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: collector
  labels: {{- include "platform.labels" (list . "collector") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "platform.selector" (list . "collector") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        {{- range .Subcharts }}
        {{- if eq .Values.workload "Deployment" }}
        - {{ include "service.peer" (include "service.name" .) }}
        {{- end }}
        {{- end }}
      ports: [{ port: 4318, protocol: TCP }]
    {{- with concat .Values.collector.network.ingress .Values.global.networkPolicy.ingress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    {{- include "platform.toDns" . | nindent 4 }}
    - to: [{ {{- include "service.peer" "console" -}} }]
      ports: [{ port: 4318, protocol: TCP }]
    {{- with concat .Values.collector.network.egress .Values.global.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: collector
  labels: {{- include "platform.labels" (list . "collector") | nindent 4 }}
spec:
  # Tail sampling needs all spans of a trace in one pod.
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchLabels: {{- include "platform.selector" (list . "collector") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "platform.selector" (list . "collector") | nindent 8 }}
        {{- include "platform.podLabels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include "platform.collectorConfig" . | sha256sum }}
    spec:
      serviceAccountName: collector
      {{- include "platform.podSecurity" . | nindent 6 }}
      {{- include "service.scheduling" (list .Values.collector .Values.global list) | nindent 6 }}
      containers:
        - name: collector
          image: {{ .Values.collector.image }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          args: [--config=/etc/tradewind/collector.yaml]
          {{- with .Values.collector.env }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - { name: otlp-http, containerPort: 4318 }
            - { name: health, containerPort: 13133 }
          startupProbe: { httpGet: { path: /, port: health }, periodSeconds: 1, failureThreshold: 60 }
          readinessProbe: { httpGet: { path: /, port: health }, periodSeconds: 5, timeoutSeconds: 2 }
          livenessProbe: { httpGet: { path: /, port: health }, periodSeconds: 10, timeoutSeconds: 5 }
          resources: {{- toYaml .Values.collector.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: tradewind, mountPath: /etc/tradewind, readOnly: true }]
      volumes: [{ name: tradewind, configMap: { name: collector } }]
{{- end }}
{{- end }}
