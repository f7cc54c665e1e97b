{{- $kafka := include "operator.kafka" . | fromJson }}
{{- $authorities := include "operator.authorities" . | fromJson }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Values.name }}
  labels: {{- include "operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  revisionHistoryLimit: 3
  selector:
    matchLabels: {{- include "operator.selector" . | nindent 6 }}
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  template:
    metadata:
      labels:
        {{- include "operator.selector" . | nindent 8 }}
        app.kubernetes.io/part-of: tradewind
    spec:
      serviceAccountName: {{ .Values.name }}
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      {{- with .Values.global.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "operator.selector" . | nindent 14 }}
      containers:
        - name: operator
          image: {{ include "operator.image" . }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          # Garbage is collected early, and the HTTP parser compiled once: less memory. platform/Dockerfile has the same flags.
          args: [--max-semi-space-size=2, --heap-growing-percent=25, --liftoff-only, operator/main.ts]
          env:
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: MALLOC_ARENA_MAX, value: "2" }
            - { name: HOST, value: 0.0.0.0 }
            - { name: LOG_LEVEL, value: {{ .Values.logLevel }} }
            - { name: SIGNALS_EVERY_MS, value: {{ .Values.signalsEveryMs | quote }} }
            - { name: KAFKA_BROKERS, value: {{ $kafka.brokers | quote }} }
            {{- with .Values.kafka.username }}
            - { name: KAFKA_MECHANISM, value: {{ $.Values.kafka.mechanism }} }
            - { name: KAFKA_USERNAME, value: {{ . | quote }} }
            - name: KAFKA_PASSWORD
              valueFrom: { secretKeyRef: { name: {{ $.Values.kafka.passwordSecret | default . }}, key: password } }
            {{- end }}
            {{- if $kafka.ca }}
            - { name: KAFKA_CA_FILE, value: /etc/tradewind/ca.crt }
            {{- else if .Values.kafka.tls }}
            - { name: KAFKA_TLS, value: "true" }
            {{- end }}
            {{- with .Values.rabbitmq.secret }}
            - name: RABBITMQ_URL
              valueFrom: { secretKeyRef: { name: {{ . }}, key: RABBITMQ_URL, optional: true } }
            {{- end }}
            {{- with .Values.rabbitmq.managementUrl }}
            - { name: RABBITMQ_MANAGEMENT_URL, value: {{ . | quote }} }
            {{- end }}
            {{- if hasKey $authorities "rabbitmq.crt" }}
            - { name: RABBITMQ_CA_FILE, value: /etc/tradewind/rabbitmq.crt }
            {{- end }}
            {{- with include "operator.prometheus" . }}
            - { name: PROMETHEUS_URL, value: {{ . | quote }} }
            {{- end }}
          ports:
            - { name: admin, containerPort: 9090 }
          livenessProbe:
            httpGet: { path: /health/live, port: admin }
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
          readinessProbe:
            httpGet: { path: /health/ready, port: admin }
            periodSeconds: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          {{- if $authorities }}
          volumeMounts:
            - { name: authorities, mountPath: /etc/tradewind, readOnly: true }
          {{- end }}
      {{- if $authorities }}
      volumes:
        - name: authorities
          projected:
            defaultMode: 0440
            sources:
              {{- range $file, $secret := $authorities }}
              - secret: { name: {{ $secret }}, items: [{ key: ca.crt, path: {{ $file }} }] }
              {{- end }}
      {{- end }}
