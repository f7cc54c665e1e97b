{{- define "platform.render.postgres" }}
{{- if include "platform.runsPods" (list . "postgres") }}
{{- $reader := (include "platform.access" . | fromJson).postgres.reader }}
{{- $isScraped := and .Values.postgres.metrics .Values.global.monitoring.enabled }}
{{- include "platform.startPasswordsSecret" (list . "postgres") }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: postgres
  labels: {{- include "platform.labels" (list . "postgres") | nindent 4 }}
data:
  pg_hba.conf: |
{{ include "platform.hba" . | indent 4 }}
  start.sh: |
{{ include "platform.postgresStart" . | indent 4 }}
  databases.sql: |
{{ include "platform.databases" . | indent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: postgres
  labels: {{- include "platform.labels" (list . "postgres") | nindent 4 }}
spec:
  selector: {{- include "platform.selector" (list . "postgres") | nindent 4 }}
  ports:
    - { name: tcp-postgres, port: {{ .Values.global.postgres.port }}, targetPort: postgres }
    {{- if .Values.postgres.metrics }}
    - { name: prometheus, port: 9187, targetPort: prometheus }
    {{- end }}
{{- if $isScraped }}
---
{{ include "platform.serverMonitor" (list . "postgres") }}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: postgres
  labels: {{- include "platform.labels" (list . "postgres") | nindent 4 }}
automountServiceAccountToken: false
{{- if .Values.global.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: postgres
  labels: {{- include "platform.labels" (list . "postgres") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "platform.selector" (list . "postgres") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: {{- include "platform.users" (list . "databases") | trim | nindent 8 }}
        - {{ include "service.peer" (include "platform.accountsName" .) }}
      ports: [{ port: 5432, protocol: TCP }]
    {{- if $isScraped }}
    - from: {{- include "platform.fromMonitoring" . | nindent 8 }}
      ports: [{ port: 9187, protocol: TCP }]
    {{- end }}
    {{- with .Values.global.networkPolicy.ingress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.global.networkPolicy.egress }}
  egress: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
  labels: {{- include "platform.labels" (list . "postgres") | nindent 4 }}
spec:
  serviceName: postgres
  replicas: 1
  selector:
    matchLabels: {{- include "platform.selector" (list . "postgres") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "platform.selector" (list . "postgres") | nindent 8 }}
        {{- include "platform.podLabels" . | nindent 8 }}
      annotations:
        checksum/config: {{ printf "%s%s" (include "platform.hba" .) (include "platform.postgresStart" .) | sha256sum }}
        {{- if .Values.postgres.metrics }}
        # The exporter reads its password only at its start.
        checksum/exporter: {{ include "platform.passwordOf" (list (get .Subcharts $reader) "postgres") | sha256sum }}
        {{- end }}
    spec:
      serviceAccountName: postgres
      {{- include "platform.podSecurity" . | nindent 6 }}
      {{- include "service.scheduling" (list .Values.postgres .Values.global list) | nindent 6 }}
      terminationGracePeriodSeconds: 60
      containers:
        - name: postgres
          image: {{ .Values.postgres.image }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          command: [bash, /etc/tradewind/start.sh]
          args:
            {{- range list "listen_addresses=*" "ssl=on" "ssl_cert_file=/etc/tradewind/tls/tls.crt" "ssl_key_file=/etc/tradewind/tls/tls.key" "ssl_min_protocol_version=TLSv1.3" "hba_file=/etc/tradewind/pg_hba.conf" (printf "shared_buffers=%s" .Values.postgres.sharedBuffers) (printf "max_connections=%d" (int .Values.postgres.maxConnections)) }}
            - -c
            - {{ . | quote }}
            {{- end }}
          env:
            # The data is in a subfolder, because the volume's root may hold a lost+found.
            - { name: PGDATA, value: /var/lib/postgresql/data/pgdata }
            - { name: POSTGRES_PASSWORD_FILE, value: /etc/tradewind/admin/password }
          ports: [{ name: postgres, containerPort: 5432 }]
          # PostgreSQL listens only on its Unix socket until it has replayed its WAL and the roles and databases exist.
          startupProbe: { tcpSocket: { port: postgres }, periodSeconds: 1, failureThreshold: 86400 }
          readinessProbe: { tcpSocket: { port: postgres }, periodSeconds: 3, timeoutSeconds: 2 }
          livenessProbe: { tcpSocket: { port: postgres }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          resources: {{- toYaml .Values.postgres.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/postgresql/data }
            - { name: run, mountPath: /var/run/postgresql }
            - { name: tmp, mountPath: /tmp }
            - { name: shm, mountPath: /dev/shm }
            - { name: tradewind, mountPath: /etc/tradewind, readOnly: true }
        {{- if .Values.postgres.metrics }}
        - name: exporter
          image: {{ .Values.postgres.exporterImage }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          env:
            # The exporter gets the statistics of all databases through any one of them.
            - { name: DATA_SOURCE_URI, value: "127.0.0.1:5432/postgres?sslmode=require" }
            - { name: DATA_SOURCE_USER, value: {{ $reader }} }
            - name: DATA_SOURCE_PASS
              valueFrom: { secretKeyRef: { name: {{ get (include "platform.roles" . | fromJson) $reader }}, key: postgres-password } }
          ports: [{ name: prometheus, containerPort: 9187 }]
          resources:
            requests: { cpu: 10m, memory: 32Mi }
            limits: { memory: 128Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
        {{- end }}
      volumes:
        - { name: run, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 128Mi } }
        - name: tradewind
          projected:
            # Only the owner and the group may read: PostgreSQL refuses a private key that others can read.
            defaultMode: 0440
            sources:
              - configMap: { name: postgres }
              - secret: { name: postgres-tls, items: [{ key: tls.crt, path: tls/tls.crt }, { key: tls.key, path: tls/tls.key }] }
              - secret: { name: postgres-admin, items: [{ key: password, path: admin/password }] }
              {{- include "platform.passwordSources" (list . "postgres") | nindent 14 }}
  volumeClaimTemplates: {{- include "platform.claim" .Values.postgres.storage | nindent 4 }}
{{- end }}
{{- end }}
