{{/* The topics that the services of this release write, and their users. Without `kafka.replication` a topic gets the brokers' defaults. */}}
{{- define "platform.topicsAndUsers" }}
{{- $access := (include "platform.access" . | fromJson).kafka }}
{{- $kafka := .Values.kafka }}
{{- range $access.topics }}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata:
  name: {{ . }}
  labels:
    {{- include "platform.labels" (list $ "kafka") | nindent 4 }}
    strimzi.io/cluster: {{ $.Values.global.kafka.cluster }}
  {{- include "platform.kafkaKeep" $ | nindent 2 }}
spec:
  partitions: {{ include "platform.partitions" (list $ .) }}
  {{- with $kafka.replication }}
  replicas: {{ . }}
  {{- end }}
  config:
    {{- toYaml $access.config | nindent 4 }}
    {{- with $kafka.minInSyncReplicas }}
    min.insync.replicas: {{ . }}
    {{- end }}
{{- end }}
{{- range $user, $acls := $access.users }}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: {{ $user }}
  labels:
    {{- include "platform.labels" (list $ "kafka") | nindent 4 }}
    strimzi.io/cluster: {{ $.Values.global.kafka.cluster }}
  {{- include "platform.kafkaKeepAccess" $ | nindent 2 }}
spec:
  authentication: { type: scram-sha-512 }
  authorization:
    type: simple
    acls: {{- toYaml $acls | nindent 6 }}
{{- end }}
{{- end }}

{{/*
The number of partitions of a topic. An existing topic keeps its number, since a change would break the order of each key's
records. `(list scope topic)`
*/}}
{{- define "platform.partitions" -}}
{{- $scope := index . 0 -}}
{{- $there := dict -}}
{{- if $scope.Capabilities.APIVersions.Has "kafka.strimzi.io/v1" -}}
{{- $there = lookup "kafka.strimzi.io/v1" "KafkaTopic" $scope.Release.Namespace (index . 1) | default dict -}}
{{- end -}}
{{ dig "spec" "partitions" ($scope.Values.kafka.partitions | default 4) $there }}
{{- end }}
