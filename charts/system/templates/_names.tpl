{{- define "platform.selector" -}}
app.kubernetes.io/name: {{ index . 1 }}
app.kubernetes.io/instance: {{ (index . 0).Release.Name }}
app.kubernetes.io/component: server
{{- end }}

{{- define "platform.labels" -}}
{{ include "platform.strimziLabels" . }}
helm.sh/chart: {{ printf "platform-%s" (index . 0).Chart.Version | include "service.labelValue" }}
{{- end }}

{{/*
Labels for the resources from which Strimzi creates pods. They omit the chart's version, because Strimzi copies all labels but
`app.kubernetes.io/*` to the pods, and restarts the pods when a label changes.
*/}}
{{- define "platform.strimziLabels" -}}
{{- $scope := index . 0 -}}
{{ include "platform.selector" . }}
app.kubernetes.io/part-of: tradewind
app.kubernetes.io/managed-by: {{ $scope.Release.Service }}
app.kubernetes.io/version: {{ include "service.labelValue" $scope.Chart.AppVersion }}
{{- include "service.commonLabels" $scope }}
{{- end }}

{{/* The labels of a server's pods besides its selector. They contain no version, so that a new version of the chart alone restarts no pod. */}}
{{- define "platform.podLabels" -}}
app.kubernetes.io/part-of: tradewind
{{- include "service.commonLabels" . }}
{{- end }}

{{/* The users and permissions on all servers, as JSON. `tradewind generate` writes the file. */}}
{{- define "platform.access" -}}
{{ .Files.Get "files/access.json" }}
{{- end }}

{{/* NetworkPolicy peers for all services, and for Kafka all listeners, whose values say that they use a server. `(list scope key)` */}}
{{- define "platform.users" -}}
{{- $server := index . 1 -}}
{{- range $name, $scope := (index . 0).Subcharts }}
{{- if get $scope.Values $server }}
- podSelector: { matchLabels: { app.kubernetes.io/name: {{ include "service.name" $scope }} } }
{{- end }}
{{- end }}
{{- if eq $server "kafka" }}
{{- range $name, $_ := (index . 0).Values.listeners }}
- {{ include "service.peer" $name }}
{{- end }}
{{- end }}
{{- end }}

{{- define "platform.fromMonitoring" -}}
- namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: {{ .Values.global.monitoring.namespace }} } }
  podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } }
{{- end }}

{{- define "platform.toDns" -}}
{{ include "service.toDns" . }}
{{- end }}

{{/* Security settings of the servers' pods. Their images run as user 999, and need no access to the Kubernetes API. */}}
{{- define "platform.podSecurity" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- if not .Values.global.assignedUser }}
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- include "service.pullSecrets" . }}
{{- end }}

{{- define "platform.claim" -}}
- metadata: { name: data }
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .className }}
    storageClassName: {{ . }}
    {{- end }}
    resources: { requests: { storage: {{ .size }} } }
{{- end }}

{{/* Spreads a server's pods over the cluster's nodes. Takes the pods' labels. */}}
{{- define "platform.spread" -}}
- topologyKey: kubernetes.io/hostname
  maxSkew: 1
  whenUnsatisfiable: DoNotSchedule
  labelSelector:
    matchLabels: {{- . | nindent 6 }}
{{- end }}

{{- define "platform.kafkaKeep" -}}
{{- if .Values.kafka.keep -}}
annotations: {{- include "service.keep" . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Kafka's users and its NetworkPolicy outlive the release too. They hold no data, so Argo CD may prune those that leave the chart. */}}
{{- define "platform.kafkaKeepAccess" -}}
{{- if .Values.kafka.keep -}}
annotations:
  helm.sh/resource-policy: keep
{{- end }}
{{- end }}

{{/* A regular expression that matches the names of the scraped services, and RabbitMQ. */}}
{{- define "platform.scraped" -}}
{{- $names := list -}}
{{- range $name, $scope := .Subcharts }}{{ if and (eq $scope.Values.workload "Deployment") $scope.Values.monitor.enabled (or (include "service.autoscaled" $scope) (gt (int $scope.Values.replicas) 0)) }}{{ $names = append $names (include "service.name" $scope) }}{{ end }}{{ end -}}
{{- if and .Values.rabbitmq.enabled (include "platform.runsServices" .) (not (include "platform.isPart" .)) }}{{ $names = append $names "rabbitmq" }}{{ end -}}
{{ join "|" $names }}
{{- end }}
