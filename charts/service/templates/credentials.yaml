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
{{- $postgres := .Values.global.postgres }}
{{- if and (or $postgres.roleSecrets (include "service.onCloudNativePG" .) ($postgres.next).cloudNativePG) (hasKey $credentials "postgres-password") }}
---
{{ include "service.roleSecret" (list . (include "service.name" .) (get $credentials "postgres-password")) }}
{{- end }}
