{{- $credentials := include "service.credentials" . | fromJson }}
{{- if $credentials }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "service.name" . }}-credentials
  labels: {{- include "service.labels" . | nindent 4 }}
  annotations:
    # The Secret is kept, because the servers' volumes outlive the release and still expect these passwords.
    {{- include "service.keep" . | nindent 4 }}
type: Opaque
stringData: {{- toYaml $credentials | nindent 2 }}
{{- end }}
{{- if and .Values.global.postgres.roleSecrets (hasKey $credentials "postgres-password") }}
---
# The same password, in the format that a PostgreSQL operator such as CloudNativePG reads.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "service.name" . }}-postgres-role
  labels: {{- include "service.labels" . | nindent 4 }}
    cnpg.io/reload: "true"
  annotations:
    {{- include "service.keep" . | nindent 4 }}
type: kubernetes.io/basic-auth
stringData:
  username: {{ include "service.name" . | replace "-" "_" | quote }}
  password: {{ get $credentials "postgres-password" | quote }}
{{- end }}
