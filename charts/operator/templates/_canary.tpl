{{/* The rights for canaries, as a Role of their own. Takes the operator's scope, the Role's name and the names of the Deployments. */}}
{{- define "operator.canaryRights" -}}
{{- $scope := index . 0 }}
{{- $name := index . 1 }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "operator.labels" $scope | nindent 4 }}
rules:
  # The operator pauses and resumes these Deployments.
  - { apiGroups: [apps], resources: [deployments], resourceNames: {{ index . 2 | toJson }}, verbs: [patch] }
  # A canary is a ReplicaSet of one pod. Its name is not known beforehand.
  - { apiGroups: [apps], resources: [replicasets], verbs: [list, create, delete] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "operator.labels" $scope | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "operator.account" $scope }}, namespace: {{ $scope.Release.Namespace }} }
{{- end }}
