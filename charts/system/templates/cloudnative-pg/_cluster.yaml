{{/* A Cluster of CloudNativePG. The user's `spec` and `clusters.NAME` are merged over the chart's. `(list scope name)` */}}
{{- define "platform.cluster" }}
{{- $own := (first .).Values.postgres.cloudNativePG }}
{{- $spec := mergeOverwrite (include "platform.clusterSpec" . | fromYaml) (deepCopy $own.spec) (get $own.clusters (last .) | default dict) }}
{{- /* A single instance has no standby to wait for. */}}
{{- if eq (int $spec.instances) 1 }}{{ $_ := unset $spec.postgresql "synchronous" }}{{ end }}
---
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: {{ last . }}
  labels: {{- include "platform.labels" . | nindent 4 }}
  # The volumes belong to this resource, and would be deleted with it.
  annotations: {{- include "service.keep" . | nindent 4 }}
spec: {{- toYaml $spec | nindent 2 }}
{{- end }}

{{- define "platform.clusterSpec" }}
{{- $scope := first . }}
{{- $name := last . }}
{{- $postgres := $scope.Values.postgres }}
{{- $global := $scope.Values.global }}
{{- $hasKeys := eq $name "personal-keys" }}
{{- /* The keys need little, and a further release has no values for the size of a server. */}}
{{- $size := dict "storage" (dict "size" "2Gi") "sharedBuffers" "64MB" "resources" (dict "requests" (dict "cpu" "100m" "memory" "256Mi") "limits" (dict "memory" "768Mi")) }}
{{- if and $postgres.storage (not $hasKeys) }}{{ $size = $postgres }}{{ end }}
instances: 3
imageName: {{ quote $postgres.cloudNativePG.image }}
imagePullPolicy: {{ $global.image.pullPolicy }}
{{- include "service.pullSecrets" $scope }}
{{- with $global.commonLabels }}
inheritedMetadata: { labels: {{ toJson . }} }
{{- end }}
primaryUpdateMethod: switchover
# A smart shutdown would wait for the services' pools, which never close, and refuse new connections meanwhile.
smartShutdownTimeout: 0
# A primary that stops waits for its archive, by default for 30 minutes if the bucket hangs. A standby has its commits.
stopDelay: 60
switchoverDelay: 60
# With the default of 10 s, a failed primary is noticed late, and so is a promoted standby.
probes: { readiness: { periodSeconds: 2, failureThreshold: 5 } }
storage:
  size: {{ $size.storage.size }}
  {{- with ($postgres.storage).className }}
  storageClass: {{ quote . }}
  {{- end }}
resources: {{ toJson $size.resources }}
{{- include "platform.clusterScheduling" . }}
postgresql:
  # `failoverQuorum` promotes a standby only if it certainly has every acknowledged commit.
  synchronous: { method: any, number: 1, dataDurability: required, failoverQuorum: true }
  parameters:
    shared_buffers: {{ quote $size.sharedBuffers }}
    max_connections: {{ $postgres.maxConnections | default 250 | int | quote }}
    # A new primary acknowledges nothing until a standby has found it, and by default a standby looks only every 5 s.
    wal_retrieve_retry_interval: 1s
    {{- if $postgres.backups.bucket }}
    archive_timeout: 1min
    # A database that was last served in another generation waits for `tradewind recover`.
    tradewind.generation: {{ include "platform.generation" . | quote }}
    {{- end }}
  pg_hba:
    - hostssl samerole all all scram-sha-256
    - hostssl all {{ (include "platform.access" $scope | fromJson).postgres.reader }} all scram-sha-256
    - host all all all reject
{{- $first := $hasKeys | ternary "personal_keys" "tradewind_unused" }}
{{- $generation := include "platform.generation" . | int }}
{{- if eq $generation 1 }}
bootstrap:
  # CloudNativePG always makes a first database. The locale is that of the official image, so that a move changes no order of texts.
  initdb: { database: {{ $first }}, owner: {{ $first }}, dataChecksums: true, localeCollate: en_US.utf8, localeCType: en_US.utf8 }
{{- else }}
bootstrap:
  recovery:
    source: former
    database: {{ $first }}
    owner: {{ $first }}
    {{- with get ($postgres.backups.baseBackups | default dict) (printf "%s.%d" $name (sub $generation 1)) }}
    recoveryTarget: { backupID: {{ quote . }} }
    {{- end }}
externalClusters:
  - name: former
    plugin: {{ include "platform.archive" (list $name (sub $generation 1) (printf "%s.restore" $name)) }}
{{- end }}
{{- if $postgres.backups.bucket }}
plugins: [{{ set (include "platform.archive" (list $name $generation $name) | fromJson) "isWALArchiver" true | toJson }}]
{{- end }}
{{- end }}

{{/* The chart's scheduling values in CloudNativePG's terms. `(list scope name)` */}}
{{- define "platform.clusterScheduling" }}
{{- $values := (first .).Values }}
{{- $pod := include "service.scheduling" (list $values.postgres $values.global list) | fromYaml }}
{{- $affinity := pick $pod "nodeSelector" "tolerations" }}
{{- range $ours, $theirs := dict "nodeAffinity" "nodeAffinity" "podAffinity" "additionalPodAffinity" "podAntiAffinity" "additionalPodAntiAffinity" }}
{{- with dig "affinity" $ours "" $pod }}{{ $_ := set $affinity $theirs . }}{{ end }}
{{- end }}
affinity: {{ set $affinity "topologyKey" "kubernetes.io/hostname" | toJson }}
{{- with $pod.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- $instances := dict "labelSelector" (dict "matchLabels" (dict "cnpg.io/cluster" (last .) "cnpg.io/podRole" "instance")) }}
topologySpreadConstraints:
  - {{ merge (dict "topologyKey" "kubernetes.io/hostname" "maxSkew" 1 "whenUnsatisfiable" "DoNotSchedule" "nodeTaintsPolicy" "Honor") $instances | toJson }}
  {{- include "service.spread" (list dict $values.global $instances) | nindent 2 }}
{{- end }}

{{- define "platform.clusterMonitor" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ last . }}-instances
  labels: {{- include "platform.labels" . | nindent 4 }}
    {{- with include "service.monitoringLabels" (first .) }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  selector: { matchLabels: { cnpg.io/cluster: {{ last . }}, cnpg.io/podRole: instance } }
  podTargetLabels: [cnpg.io/cluster]
  podMetricsEndpoints: [{ port: metrics, interval: 30s }]
{{- end }}
