{{/* What a cluster needs by itself. The policy also covers the scratch cluster of `tradewind restore`. `(list scope name)` */}}
{{- define "platform.clusterPolicy" }}
{{- $scope := first . }}
{{- $name := last . }}
{{- $postgres := $scope.Values.postgres }}
{{- $shared := $scope.Values.global.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-instances
  labels: {{- include "platform.labels" . | nindent 4 }}
  annotations: {{- include "service.keep" . | nindent 4 }}
spec:
  podSelector: { matchExpressions: [{ key: cnpg.io/cluster, operator: In, values: [{{ $name }}, scratch-{{ $name }}] }] }
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: { matchLabels: { cnpg.io/cluster: {{ $name }} } }
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: {{ quote $postgres.cloudNativePG.operatorNamespace }} } }
      ports: [{ port: 5432, protocol: TCP }, { port: 8000, protocol: TCP }]
    {{- if $scope.Values.global.monitoring.enabled }}
    - from: {{- include "platform.fromMonitoring" $scope | nindent 8 }}
      ports: [{ port: 9187, protocol: TCP }]
    {{- end }}
    {{- with $shared.ingress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    {{- include "service.toDns" $scope | nindent 4 }}
    - to: [{ podSelector: { matchLabels: { cnpg.io/cluster: {{ $name }} } } }]
      ports: [{ port: 5432, protocol: TCP }, { port: 8000, protocol: TCP }]
    # A NetworkPolicy cannot name a host, so the ports of the Kubernetes API and of the bucket are open for any address.
    - ports:
        {{- range $shared.apiServerPorts }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
        {{- if $postgres.backups.bucket }}
        - { port: {{ include "service.portOf" (urlParse $postgres.backups.endpoint) }}, protocol: TCP }
        {{- end }}
    {{- include "platform.toIdentityAgents" $postgres.backups | nindent 4 }}
    {{- with concat $postgres.backups.egress $shared.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* Without a Secret, a pod gets the credentials for its bucket from an agent on its node. `backups` */}}
{{- define "platform.toIdentityAgents" }}
{{- $schemes := list }}
{{- if and .bucket (not .secret) }}{{ range list .bucket .keys.bucket }}{{ $schemes = append $schemes (first (splitList ":" .)) }}{{ end }}{{ end }}
{{- if has "s3" $schemes }}
# EKS Pod Identity.
- to: [{ ipBlock: { cidr: 169.254.170.23/32 } }, { ipBlock: { cidr: "fd00:ec2::23/128" } }]
  ports: [{ port: 80, protocol: TCP }]
{{- end }}
{{- if has "gs" $schemes }}
# GKE's Workload Identity. The second rule is for Dataplane V2.
- to: [{ ipBlock: { cidr: 169.254.169.252/32 } }]
  ports: [{ port: 988, protocol: TCP }]
- to: [{ ipBlock: { cidr: 169.254.169.254/32 } }]
  ports: [{ port: 80, protocol: TCP }]
{{- end }}
{{- end }}

{{/* Admits the workloads of this release that have a database in a cluster. Each release adds such a policy. `(list scope name)` */}}
{{- define "platform.clientPolicy" }}
{{- $name := last . }}
{{- $clients := list }}
{{- range (first .).Subcharts }}
{{- if has $name (include "service.clusters" . | fromJsonArray) }}{{ $clients = append $clients (include "service.name" .) }}{{ end }}
{{- end }}
{{- if $clients }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-for-{{ (first .).Release.Name }}
  labels: {{- include "platform.labels" . | nindent 4 }}
spec:
  podSelector: { matchLabels: { cnpg.io/cluster: {{ $name }} } }
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- range $clients }}
        - {{ include "service.peer" . }}
        {{- end }}
      ports: [{ port: 5432, protocol: TCP }]
{{- end }}
{{- end }}
