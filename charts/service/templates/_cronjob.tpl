{{/* Whether the scheduled Jobs check the ledger, and tell Prometheus of a breach instead of failing. */}}
{{- define "service.reportsBreaches" -}}
{{- $checks := or .Values.checksLedger (eq .Chart.Name "oneDatabaseLedger") -}}
{{- if and $checks (eq .Values.workload "CronJob") .Values.schedule .Values.monitor.enabled .Values.global.monitoring.enabled }}yes{{ end -}}
{{- end }}

{{- define "service.cronJob" }}
{{- include "service.cronJobItself" . }}
{{- if .Values.test.enabled }}
---
{{- include "service.testJob" . }}
{{- end }}
{{- end }}

{{/* The Job that `helm test` runs. It is that of the CronJob without a schedule, so it ends with its verdict. */}}
{{- define "service.testJob" }}
{{- $values := merge (dict "args" (concat .Values.args .Values.test.args)) (omit .Values "schedule") }}
{{- $cronJob := include "service.cronJobItself" (set (omit . "Values") "Values" $values) | fromYaml }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "service.name" . }}-test
  labels: {{- include "service.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec: {{- toYaml $cronJob.spec.jobTemplate.spec | nindent 2 }}
{{- end }}

{{- define "service.cronJobItself" }}
# Without a schedule the CronJob is suspended, and serves as a template for `kubectl create job --from=cronjob/NAME` and the command
# line.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "service.name" . }}
  labels: {{- include "service.labels" . | nindent 4 }}
  {{- if .Values.schedule }}
  # Argo CD calls a CronJob degraded until its next Job succeeds, which may need the release that is being synced. It does not wait for
  # the health of the last wave.
  annotations:
    argocd.argoproj.io/ignore-healthcheck: "true"
    argocd.argoproj.io/sync-wave: "1000"
  {{- end }}
spec:
  schedule: {{ .Values.schedule | default "0 0 1 1 *" | quote }}
  suspend: {{ empty .Values.schedule }}
  concurrencyPolicy: {{ include "service.hasStorage" . | empty | ternary "Allow" "Forbid" }}
  jobTemplate:
    metadata:
      labels: {{- include "service.labels" . | nindent 8 }}
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: {{ int .Values.deadlineSeconds }}
      ttlSecondsAfterFinished: 600
      # Exit code 1 reports a finding, such as a breach that Prometheus has not read. It fails the Job with the reason
      # `PodFailurePolicy`, by which an alert tells it from a command that could not run.
      podFailurePolicy:
        rules:
          - { action: FailJob, onExitCodes: { operator: In, values: [1] } }
      template:
        metadata:
          labels: {{- include "service.podLabels" . | nindent 12 }}
          {{- with .Values.podAnnotations }}
          annotations: {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          {{- include "service.podSecurity" . | nindent 10 }}
          restartPolicy: Never
          {{- include "service.initContainers" . | nindent 10 }}
          containers:
            - name: {{ include "service.name" . }}
              image: {{ include "service.image" . }}
              imagePullPolicy: {{ .Values.global.image.pullPolicy }}
              {{- with .Values.command }}
              command: {{- toYaml . | nindent 16 }}
              {{- end }}
              {{- with concat .Values.args (empty .Values.schedule | ternary list .Values.scheduledArgs) }}
              args: {{- toYaml . | nindent 16 }}
              {{- end }}
              env: {{- include "service.environment" . | trim | nindent 16 }}
                {{- if .Values.schedule }}
                - name: TRADEWIND_JOB
                  valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/job-name']" } }
                {{- end }}
                {{- if include "service.reportsBreaches" . }}
                - { name: TRADEWIND_BREACH_PORT, value: "9090" }
              ports: [{ name: admin, containerPort: 9090 }]
                {{- end }}
              {{- include "service.envFrom" . | nindent 14 }}
              resources: {{- include "service.resources" . | nindent 16 }}
              {{- include "service.containerSecurity" . | nindent 14 }}
              {{- include "service.volumeMounts" . | nindent 14 }}
          {{- include "service.volumes" . | nindent 10 }}
{{- end }}
