{{/* The generation of a cluster's backups. Each has its folder in the bucket, since a restored cluster must begin with an empty archive. `(list scope name)` */}}
{{- define "platform.generation" -}}
{{ get (first .).Values.postgres.backups.generations (last .) | default 1 | int }}
{{- end }}

{{/* The plugin's configuration for one generation, as JSON. `(list name generation store)` */}}
{{- define "platform.archive" -}}
{{ dict "name" "barman-cloud.cloudnative-pg.io" "parameters" (dict "barmanObjectName" (last .) "serverName" (printf "%s.%d" (first .) (index . 1))) | toJson }}
{{- end }}

{{/* The object store of a cluster, and its daily base backup. `(list scope name)` */}}
{{- define "platform.backups" }}
{{- $name := last . }}
{{- $backups := (first .).Values.postgres.backups }}
{{- $hasKeys := eq $name "personal-keys" }}
{{- $bucket := $hasKeys | ternary $backups.keys.bucket "" | default $backups.bucket }}
{{- $configuration := include "platform.bucketCredentials" (list $bucket $backups.secret) | fromYaml }}
{{- if pick $backups.configuration "s3Credentials" "googleCredentials" "azureCredentials" }}{{ $configuration = dict }}{{ end }}
{{- $_ := set $configuration "destinationPath" (printf "%s/%s" (trimSuffix "/" $bucket) ($backups.folder | default (first .).Release.Namespace)) }}
{{- with $backups.endpoint }}{{ $_ := set $configuration "endpointURL" . }}{{ end }}
{{- $_ = set $configuration "wal" (dict "compression" "zstd" "maxParallel" 2) }}
{{- $_ = set $configuration "data" (dict "compression" "snappy" "immediateCheckpoint" true) }}
{{- $patient := mergeOverwrite (deepCopy $configuration) (deepCopy $backups.configuration) }}
{{- $sidecar := deepCopy $backups.sidecar }}
{{- /* Each file that a standby asks for in advance is one more start of Barman, in the middle of a failover. */}}
{{- $_ = set $configuration.wal "maxParallel" 1 }}
{{- if hasPrefix "s3:" $bucket }}
{{- /* A standby asks the bucket for WAL before it is promoted or follows a new primary, so a bucket that hangs must fail soon. */}}
{{- $_ = set $configuration.wal "restoreAdditionalCommandArgs" (list "--read-timeout=2") }}
{{- /* Of two variables of one name, the plugin takes the first. */}}
{{- $_ = set $sidecar "env" (append ($sidecar.env | default list) (dict "name" "AWS_MAX_ATTEMPTS" "value" "2")) }}
{{- end }}
---
apiVersion: barmancloud.cnpg.io/v1
kind: ObjectStore
metadata:
  name: {{ $name }}
  labels: {{- include "platform.labels" . | nindent 4 }}
  # A cluster that outlives the release would fill its volumes with WAL if it could not archive.
  annotations: {{- include "service.keep" . | nindent 4 }}
spec:
  {{- /* Barman also keeps the last daily backup before its window, and deletes it some time after the next one. */}}
  retentionPolicy: {{ $hasKeys | ternary (sub $backups.keys.erasedWithinDays 2) $backups.keepDays | int }}d
  configuration: {{- mergeOverwrite $configuration (deepCopy $backups.configuration) | toYaml | nindent 4 }}
  instanceSidecarConfiguration: {{- toYaml $sidecar | nindent 4 }}
---
# Restores read the same bucket through this store, with Barman's own timeouts, since a WAL file that fails to arrive ends a replay.
apiVersion: barmancloud.cnpg.io/v1
kind: ObjectStore
metadata:
  name: {{ $name }}.restore
  labels: {{- include "platform.labels" . | nindent 4 }}
  annotations: {{- include "service.keep" . | nindent 4 }}
spec:
  configuration: {{- toYaml $patient | nindent 4 }}
  instanceSidecarConfiguration: {{- toYaml $backups.sidecar | nindent 4 }}
---
apiVersion: postgresql.cnpg.io/v1
kind: ScheduledBackup
metadata:
  # A new generation gets a new resource, and with that its first backup at once.
  name: {{ $name }}.{{ include "platform.generation" . }}
  labels: {{- include "platform.labels" . | nindent 4 }}
spec:
  cluster: { name: {{ $name }} }
  schedule: "0 0 {{ int $backups.hour }} * * *"
  immediate: true
  backupOwnerReference: cluster
  # A standby's backup can be restored only once the primary has archived its last WAL, which an idle primary does not do.
  target: primary
  method: plugin
  pluginConfiguration: { name: barman-cloud.cloudnative-pg.io }
{{- end }}

{{/* The credentials for a bucket: from a Secret, or else from the identity of the pod. `(list bucket secret)` */}}
{{- define "platform.bucketCredentials" }}
{{- $secret := last . }}
{{- if hasPrefix "s3:" (first .) }}
s3Credentials:
  {{- if $secret }}
  accessKeyId: { name: {{ quote $secret }}, key: AWS_ACCESS_KEY_ID }
  secretAccessKey: { name: {{ quote $secret }}, key: AWS_SECRET_ACCESS_KEY }
  {{- else }}
  inheritFromIAMRole: true
  {{- end }}
{{- else if hasPrefix "gs:" (first .) }}
googleCredentials: { {{ if $secret }}applicationCredentials: { name: {{ quote $secret }}, key: credentials.json }{{ else }}gkeEnvironment: true{{ end }} }
{{- else }}
azureCredentials: { {{ if $secret }}connectionString: { name: {{ quote $secret }}, key: AZURE_STORAGE_CONNECTION_STRING }{{ else }}inheritFromAzureAD: true{{ end }} }
{{- end }}
{{- end }}
