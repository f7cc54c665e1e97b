{{- $credentials := include "service.credentials" . | fromJson }}
{{- if $credentials }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "service.name" . }}-credentials
  labels: {{- include "service.labels" . | nindent 4 }}
  annotations:
    # The servers' volumes outlive a release, and know these passwords.
    helm.sh/resource-policy: keep
type: Opaque
stringData: {{- toYaml $credentials | nindent 2 }}
{{- end }}
{{- if and .Values.global.postgres.roleSecrets (hasKey $credentials "postgres-password") }}
---
# The same password, in the form in which an operator of PostgreSQL reads it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "service.name" . }}-postgres-role
  labels: {{- include "service.labels" . | nindent 4 }}
    cnpg.io/reload: "true"
  annotations:
    helm.sh/resource-policy: keep
type: kubernetes.io/basic-auth
stringData:
  username: {{ include "service.name" . | replace "-" "_" | quote }}
  password: {{ get $credentials "postgres-password" | quote }}
{{- end }}
