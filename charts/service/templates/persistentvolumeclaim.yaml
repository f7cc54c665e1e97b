{{- $name := printf "%s-state" (include "service.name" .) }}
{{- if and (include "service.hasStorage" .) (not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $name)) }}
# A hook, since `helm --wait` waits for any other claim to be bound, and most storage classes bind it only for its first Job.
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
