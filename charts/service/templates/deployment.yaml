{{- if eq .Values.workload "Deployment" }}
{{- /* The format of the databases. Pods of another keep their partitions but do no work, so all are replaced at once, and without a canary. */}}
{{- $format := "17" }}
{{- $running := lookup "apps/v1" "Deployment" .Release.Namespace (include "service.name" .) | default dict }}
{{- $changesFormat := and $running (ne $format (dig "spec" "template" "metadata" "annotations" "tradewind.dev/format" "" $running)) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "service.name" . }}
  labels: {{- include "service.labels" . | nindent 4 }}
  {{- with .Values.deploymentAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if not (include "service.autoscaled" .) }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  revisionHistoryLimit: 3
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector:
    matchLabels: {{- include "service.selector" . | nindent 6 }}
  strategy:
    rollingUpdate: { maxSurge: {{ if $changesFormat }}100%{{ else }}1{{ end }}, maxUnavailable: 0 }
  template:
    metadata:
      labels: {{- include "service.podLabels" . | nindent 8 }}
      annotations:
        checksum/secrets: {{ include "service.told" . | sha256sum }}
        tradewind.dev/format: {{ $format | quote }}
        kubectl.kubernetes.io/default-container: {{ include "service.name" . }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "service.podSecurity" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ include "service.graceSeconds" . }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.spread }}
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {{- include "service.selector" . | nindent 14 }}
        {{- $own := dict "matchLabelKeys" (list "pod-template-hash") "labelSelector" (dict "matchLabels" (include "service.selector" . | fromYaml)) }}
        {{- include "service.spread" (list .Values .Values.global $own) | nindent 8 }}
      {{- include "service.initContainers" . | nindent 6 }}
      containers:
        - name: {{ include "service.name" . }}
          image: {{ include "service.image" . }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          {{- with .Values.command }}
          command: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.args }}
          args: {{- toYaml . | nindent 12 }}
          {{- end }}
          env: {{- include "service.environment" . | trim | nindent 12 }}
          {{- include "service.envFrom" . | nindent 10 }}
          ports:
            - { name: http, containerPort: 8080 }
          {{- if not (include "service.isProgram" .) }}
            - { name: admin, containerPort: 9090 }
          {{- end }}
          {{- include "service.probes" . | nindent 10 }}
          lifecycle:
            preStop:
              sleep: { seconds: {{ .Values.drain.preStopSeconds }} }
          resources: {{- include "service.resources" . | nindent 12 }}
          {{- include "service.containerSecurity" . | nindent 10 }}
          {{- include "service.volumeMounts" . | nindent 10 }}
      {{- include "service.volumes" . | nindent 6 }}
{{- end }}
