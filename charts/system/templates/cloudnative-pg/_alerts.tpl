{{/* The alerts of the CloudNativePG clusters that this release makes. */}}
{{- define "platform.postgresAlerts" -}}
{{- range $name, $cluster := include "platform.clusters" . | fromJson }}
{{- if $cluster.isOwn }}
{{- $of := printf "{namespace=%q, cnpg_io_cluster=%q}" $.Release.Namespace $name }}
{{- $instances := (include "platform.cluster" (list $ $name) | fromYaml).spec.instances | int }}
# A standby counts only while it streams from the primary.
- alert: TradewindPostgresDegraded
  expr: (max(cnpg_pg_replication_streaming_replicas{{ $of }}) + 1 or vector(0)) < {{ $instances }}
  for: 15m
  labels: { severity: warning, cnpg_io_cluster: {{ $name }} }
  annotations: { summary: "The PostgreSQL cluster {{ $name }} has fewer than {{ $instances }} working instances" }
{{- if $.Values.postgres.backups.bucket }}
- alert: TradewindBackupOld
  expr: time() - (max(barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{{ $of }}) or vector(0)) > 25 * 3600
  for: 1h
  labels: { severity: warning, cnpg_io_cluster: {{ $name }} }
  annotations: { summary: "The PostgreSQL cluster {{ $name }} has no base backup of the last 26 hours" }
# The plugin's time of the last backup also counts one that failed in its last upload. Its time of the last failure stays until
# `tradewind backup` has deleted the remains. Only the operator learns of a backup whose pod was killed.
- alert: TradewindBackupFailed
  expr: >-
    max(barman_cloud_cloudnative_pg_io_last_failed_backup_timestamp{{ $of }}) > 0
    or max(cnpg_collector_last_failed_backup_timestamp{{ $of }}) > max(barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{{ $of }})
  for: 15m
  labels: { severity: warning, cnpg_io_cluster: {{ $name }} }
  annotations: { summary: "A base backup of the PostgreSQL cluster {{ $name }} has failed, and retention never deletes its remains" }
# A bucket that hangs causes no failure, so the files that wait on the primary count too.
- alert: TradewindArchiveFailing
  expr: >-
    max(cnpg_pg_stat_archiver_last_failed_time{{ $of }} - cnpg_pg_stat_archiver_last_archived_time{{ $of }}) > 0
    or max(cnpg_collector_pg_wal_archive_status{{ trimSuffix "}" $of }}, value="ready"} and on (pod) cnpg_pg_replication_in_recovery{{ $of }} == 0) > 3
  for: 5m
  labels: { severity: critical, cnpg_io_cluster: {{ $name }} }
  annotations: { summary: "The PostgreSQL cluster {{ $name }} cannot archive its WAL, so new writes have no backup" }
{{- end }}
{{- end }}
{{- end }}
{{- end }}
