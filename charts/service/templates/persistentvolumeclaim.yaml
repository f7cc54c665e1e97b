{{- $name := printf "%s-state" (include "service.name" .) }}
{{- if and (include "service.hasStorage" .) (not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $name)) }}
# The claim is a hook, because `helm --wait` waits for ordinary claims to be bound, and most storage classes bind this claim only when
# the first Job starts.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels: {{- include "service.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: hook-failed
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.storage.className }}
  storageClassName: {{ . | quote }}
  {{- end }}
  resources: { requests: { storage: {{ .Values.storage.size | quote }} } }
{{- end }}
