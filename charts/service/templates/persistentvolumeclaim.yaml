{{- if include "service.hasStorage" . }}
{{- $name := printf "%s-state" (include "service.name" .) }}
{{- $there := lookup "v1" "PersistentVolumeClaim" .Release.Namespace $name | default dict }}
{{- /* Helm cannot adopt a claim that a user or a hook has made. Such a claim is used as it is. */}}
{{- if or (not $there) (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $there) .Release.Name) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels: {{- include "service.labels" . | nindent 4 }}
  annotations: {{- include "service.keep" . | nindent 4 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with dig "spec" "storageClassName" .Values.storage.className $there }}
  storageClassName: {{ . | quote }}
  {{- end }}
  resources: { requests: { storage: {{ dig "spec" "resources" "requests" "storage" .Values.storage.size $there | quote }} } }
{{- if ne (dig "status" "phase" "" $there) "Bound" }}
{{- $pod := include "service.bindingPod" . }}
---
# Helm and Argo CD wait until a claim is bound, and most storage classes bind it only for a pod. This Job is that first pod.
apiVersion: batch/v1
kind: Job
metadata:
  name: bind-{{ $name }}-{{ sha256sum $pod | trunc 8 }}
  labels: {{- include "service.labels" . | replace "component: service" "component: binding" | nindent 4 }}
  annotations:
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
spec:
  backoffLimit: 4
  template: {{- $pod | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
