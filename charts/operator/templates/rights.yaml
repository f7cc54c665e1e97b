{{- if dig "create" true (.Values.serviceAccount | default dict) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "operator.account" . }}
  labels: {{- include "operator.labels" . | nindent 4 }}
  {{- with (.Values.serviceAccount).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
---
# The operator's permissions, in its own namespace only.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Values.name }}
  labels: {{- include "operator.labels" . | nindent 4 }}
rules:
  - { apiGroups: [tradewind.dev], resources: [resilientservices], verbs: [list, watch, patch] }
  - { apiGroups: [tradewind.dev], resources: [resilientservices/status], verbs: [patch] }
  - { apiGroups: [apps], resources: [deployments], verbs: [list, watch] }
  - { apiGroups: [apps], resources: [deployments/scale], verbs: [patch] }
  - { apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [list, watch] }
  # The operator removes a label from unresponsive pods and deletes them later. It also labels the active pod of a Deployment.
  - { apiGroups: [""], resources: [pods], verbs: [list, watch, patch, delete] }
  # An unresponsive pod is first marked as not ready, which takes it out of the traffic without creating a new pod.
  - { apiGroups: [""], resources: [pods/status], verbs: [patch] }
  # The resource's condition quotes the last log lines of a pod that crashes repeatedly.
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  - { apiGroups: [""], resources: [services], verbs: [list] }
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list] }
  - { apiGroups: [""], resources: [events], verbs: [create] }
  # The operator holds its own Lease and one for each active-passive Deployment. RBAC cannot match names by prefix or suffix.
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Values.name }}
  labels: {{- include "operator.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Values.name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "operator.account" . }}, namespace: {{ .Release.Namespace }} }
{{- with .Values.canaries }}
---
{{- include "operator.canaryRights" (list $ (printf "%s-canaries" $.Values.name) .) }}
{{- end }}
