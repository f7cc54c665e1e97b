{{- /* The image has the migrations, so one that already runs has nothing to add. */}}
{{- $running := lookup "apps/v1" "Deployment" .Release.Namespace (include "service.name" .) | default dict }}
{{- $images := list }}
{{- range dig "spec" "template" "spec" "containers" list $running }}{{ $images = append $images .image }}{{ end }}
{{- if and .Values.migration.enabled (include "service.migrates" .) (not (has (include "service.image" .) $images)) }}
# The service would also migrate its schema when it starts. This Job does it before an upgrade's first new pod, and shows the result.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "service.name" . }}-migration
  labels: {{- include "service.labels" . | replace "component: service" "component: migration" | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    # Argo CD would run a pre-upgrade hook before everything else, even in the first sync. As a Sync hook, the Job starts with the other
    # resources and waits for the database.
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
spec:
  backoffLimit: 4
  activeDeadlineSeconds: {{ int .Values.migration.deadlineSeconds }}
  template:
    metadata:
      labels: {{- include "service.podLabels" . | replace "component: service" "component: migration" | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "service.podSecurity" . | nindent 6 }}
      restartPolicy: Never
      {{- include "service.initContainers" . | nindent 6 }}
      containers:
        - name: migration
          image: {{ include "service.image" . }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          args: {{- .Values.migration.args | default (list (printf "services/%s/migrate/main.ts" (include "service.name" .))) | toYaml | nindent 12 }}
          {{- $databases := dict }}
          {{- range $name, $from := include "service.hidden" . | fromJson }}{{ if hasKey $.Values.databases $name }}{{ $_ := set $databases $name $from }}{{ end }}{{ end }}
          env: {{- include "service.variables" (list . $databases dict) | trim | nindent 12 }}
          {{- include "service.envFrom" . | nindent 10 }}
          resources: {{- include "service.resources" . | nindent 12 }}
          {{- include "service.containerSecurity" . | nindent 10 }}
          {{- include "service.volumeMounts" . | nindent 10 }}
      {{- include "service.volumes" . | nindent 6 }}
{{- end }}
