{{- $login := include "operator.kafkaLogin" . | fromJson }}
{{- $authorities := include "operator.authorities" . | fromJson }}
{{- $hasFiles := or $authorities $login.certificateSecret }}
{{- $volumes := concat (.Values.global.volumes | default list) (.Values.volumes | default list) }}
{{- $mounts := concat (.Values.global.volumeMounts | default list) (.Values.volumeMounts | default list) }}
{{- if .Values.development }}
{{- $volumes = append $volumes (dict "name" "tradewind-saved" "configMap" (dict "name" (printf "%s-saved-files" .Release.Name) "optional" true)) }}
{{- $mounts = append $mounts (dict "name" "tradewind-saved" "mountPath" "/etc/tradewind-saved" "readOnly" true) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Values.name }}
  labels: {{- include "operator.labels" . | nindent 4 }}
  {{- with .Values.deploymentAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  minReadySeconds: {{ .Values.minReadySeconds | default 0 }}
  revisionHistoryLimit: 3
  selector:
    matchLabels: {{- include "operator.selector" . | nindent 6 }}
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  template:
    metadata:
      labels: {{- include "operator.podLabels" . | nindent 8 }}
      annotations: {{- merge dict (.Values.podAnnotations | default dict) (dict "kubectl.kubernetes.io/default-container" "operator") | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ include "operator.account" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        {{- if not .Values.global.assignedUser }}
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        {{- end }}
        seccompProfile: { type: RuntimeDefault }
      {{- with .Values.global.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- include "operator.scheduling" . | nindent 6 }}
      topologySpreadConstraints: {{- include "operator.spread" . | trim | nindent 8 }}
      containers:
        - name: operator
          image: {{ include "operator.image" . }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          # These flags save memory: garbage is collected early, and the HTTP parser is compiled only once. platform/Dockerfile has the
          # same flags.
          {{- $flags := list "--max-semi-space-size=2" "--heap-growing-percent=25" "--liftoff-only" }}
          {{- $program := empty .Values.development | ternary (list "operator/main.ts") (list "platform/kubernetes/restart/main.ts" "operator/main.ts" "packages" "operator") }}
          args: {{ .Values.args | default (concat $flags $program) | toJson }}
          {{- with .Values.command }}
          command: {{ toJson . }}
          {{- end }}
          env: {{- include "operator.environment" . | nindent 12 }}
          {{- with concat (.Values.global.envFrom | default list) (.Values.envFrom | default list) }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - { name: admin, containerPort: 9090 }
          {{- if not .Values.development }}
          startupProbe:
            httpGet: { path: /health/live, port: admin }
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /health/live, port: admin }
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
          {{- end }}
          readinessProbe:
            httpGet: { path: /health/ready, port: admin }
            periodSeconds: 3
          resources: {{- include "operator.resources" . | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: {{ not .Values.development }}
            capabilities: { drop: [ALL] }
          {{- if or $hasFiles $mounts }}
          volumeMounts:
            {{- if $hasFiles }}
            - { name: authorities, mountPath: /etc/tradewind, readOnly: true }
            {{- end }}
            {{- with $mounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
      {{- if or $hasFiles $volumes }}
      volumes:
        {{- with $volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if $hasFiles }}
        - name: authorities
          projected:
            defaultMode: 0440
            sources:
              {{- range $file, $secret := $authorities }}
              - secret: { name: {{ $secret }}, items: [{ key: ca.crt, path: {{ $file }} }] }
              {{- end }}
              {{- with $login.certificateSecret }}
              - secret: { name: {{ . }}, items: [{ key: {{ $login.certificateName }}.crt, path: kafka/tls.crt }, { key: {{ $login.certificateName }}.key, path: kafka/tls.key }] }
              {{- end }}
        {{- end }}
      {{- end }}
