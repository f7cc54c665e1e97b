{{/* Rejects values with which data would be left behind, or would have no backup that can be used. `(list scope clusters)` */}}
{{- define "platform.checkPostgres" }}
{{- $scope := first . }}
{{- $postgres := $scope.Values.postgres }}
{{- $global := $scope.Values.global.postgres }}
{{- $isWanted := or $global.cloudNativePG ($global.next).cloudNativePG }}
{{- if and (not $isWanted) ($postgres.backups).bucket }}{{ fail "postgres.backups.bucket needs global.postgres.cloudNativePG: no other server is backed up" }}{{ end }}
{{- if and (not $isWanted) (or $global.ownClusters ($global.next).ownClusters) }}{{ fail "global.postgres.ownClusters needs global.postgres.cloudNativePG" }}{{ end }}
{{- if last . }}
{{- if not $postgres.enabled }}{{ fail "postgres.enabled is false: set global.postgres.cloudNativePG to false too, or name your server in global.postgres.host" }}{{ end }}
{{- include "platform.checkClusters" . }}
{{- else if ($postgres.backups).bucket }}
{{- fail "postgres.backups.bucket: this release has no database on CloudNativePG, so nothing would be backed up" }}
{{- end }}
{{- if and $postgres.enabled (eq $global.host "postgres") (not $global.peers) }}{{ include "platform.checkPlaces" $scope }}{{ end }}
{{- include "platform.checkBackups" . }}
{{- end }}

{{/* Only a cluster on the user's own machine needs no registry. In any other, data without a backup takes an explicit choice. `(list scope clusters)` */}}
{{- define "platform.checkBackups" }}
{{- $scope := first . }}
{{- $backups := $scope.Values.postgres.backups | default dict }}
{{- $holdsData := and $scope.Values.postgres.enabled (not (include "platform.isPart" $scope)) (include "platform.runsServices" $scope) }}
{{- range last . }}{{ if .isOwn }}{{ $holdsData = true }}{{ end }}{{ end }}
{{- if and $holdsData $scope.Values.global.image.registry (not $backups.bucket) (not $backups.none) }}
{{- fail "PostgreSQL would have no backups, so its data and the personal keys would be lost with its volumes. Set global.postgres.cloudNativePG and postgres.backups.bucket (docs/operate/backups.md), or postgres.backups.none: true if you accept that or make your own" }}
{{- end }}
{{- end }}

{{- define "platform.checkClusters" }}
{{- $scope := first . }}
{{- $backups := $scope.Values.postgres.backups }}
{{- $global := $scope.Values.global.postgres }}
{{- $own := list }}
{{- range $name, $cluster := last . }}
{{- if gt (len $name) 42 }}{{ fail (printf "global.postgres.ownClusters: the name %s is too long for a cluster, which may have 42 characters" $name) }}{{ end }}
{{- if $cluster.isOwn }}{{ $own = append $own $name }}{{ include "platform.checkGeneration" (list $scope $name) }}
{{- else if and (lookup "v1" "Service" $scope.Release.Namespace "gateway") (not (lookup "postgresql.cnpg.io/v1" "Cluster" $scope.Release.Namespace $name)) }}
{{- fail (printf "the system in this namespace has no cluster %s: %s" $name (eq $name "database" | ternary "set global.postgres.cloudNativePG as it does" "add personal-keys to its global.postgres.ownClusters")) }}
{{- end }}
{{- end }}
{{- range concat ($global.ownClusters | default list) (($global.next).ownClusters | default list) }}
{{- $name := replace "_" "-" . }}
{{- if not (or (eq $name "personal-keys") (has (printf "database-%s" $name) $own)) }}{{ fail (printf "global.postgres.ownClusters: this release has no database %s" .) }}{{ end }}
{{- end }}
{{- range $value, $names := dict "cloudNativePG.clusters" $scope.Values.postgres.cloudNativePG.clusters "backups.generations" $backups.generations }}
{{- range keys $names }}
{{- if not (has . $own) }}{{ fail (printf "postgres.%s: this release has no cluster %s, but %s" $value . (join ", " $own | default "none")) }}{{ end }}
{{- end }}
{{- end }}
{{- range keys ($backups.baseBackups | default dict) }}
{{- if not (has (regexFind `^.+\.[0-9]+$` . | splitList "." | first) $own) }}{{ fail (printf "postgres.backups.baseBackups: %s is no folder of a cluster of this release; write CLUSTER.GENERATION, such as database.1" .) }}{{ end }}
{{- end }}
{{- if and $backups.generations (not $backups.bucket) }}{{ fail "postgres.backups.generations needs postgres.backups.bucket" }}{{ end }}
{{- range $name, $cluster := last . }}{{ if ne $name "personal-keys" }}{{ include "platform.checkKeepDays" (list $scope $name $cluster) }}{{ end }}{{ end }}
{{- end }}

{{/* A running cluster must not archive into the folder of the cluster from which it was restored. `(list scope name)` */}}
{{- define "platform.checkGeneration" }}
{{- $scope := first . }}
{{- if and $scope.Values.postgres.backups.bucket ($scope.Capabilities.APIVersions.Has "postgresql.cnpg.io/v1") }}
{{- range lookup "postgresql.cnpg.io/v1" "Cluster" $scope.Release.Namespace (last .) | default dict | dig "spec" "plugins" list }}
{{- $running := dig "parameters" "serverName" "" . | splitList "." | last | atoi }}
{{- if gt $running (include "platform.generation" $ | int) }}
{{- fail (printf "postgres.backups.generations.%s must stay %d, or the cluster would write into the backups of an earlier one" (last $) $running) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* A recovery needs the log from the restored moment on. A further release looks up the backups of the cluster that it shares. `(list scope name cluster)` */}}
{{- define "platform.checkKeepDays" }}
{{- $scope := first . }}
{{- with (include "platform.access" $scope | fromJson).retentionDays }}
{{- $days := 0 }}
{{- if (last $).isOwn }}
{{- if $scope.Values.postgres.backups.bucket }}{{ $days = int $scope.Values.postgres.backups.keepDays }}{{ end }}
{{- else if $scope.Capabilities.APIVersions.Has "barmancloud.cnpg.io/v1" }}
{{- $days = lookup "barmancloud.cnpg.io/v1" "ObjectStore" $scope.Release.Namespace (index $ 1) | default dict | dig "spec" "retentionPolicy" "" | trimSuffix "d" | atoi }}
{{- end }}
{{- if and $days (ge (addf $days 1) (float64 .)) }}
{{- fail (printf "postgres.backups.keepDays is %d for the cluster %s, so a backup can be %d days old: that must be less than the retention of %.4g days, since a recovery needs the log from the backup on" $days (index $ 1) (add1 $days) .) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Rejects an upgrade that points a service at a server to which its database was not copied. */}}
{{- define "platform.checkPlaces" }}
{{- $namespace := .Release.Namespace }}
{{- range include "platform.logins" . | fromJsonArray }}
{{- if and .owns .isGenerated }}
{{- $url := lookup "v1" "Secret" $namespace .secret | default dict | dig "data" .variable "" | b64dec }}
{{- $host := regexFind "@[^@:/]+:[0-9]+[/,]" $url | trimPrefix "@" | splitList ":" | first }}
{{- $cluster := include "service.clusterOf" (list $.Values.global.postgres .database) }}
{{- if not $cluster }}
{{- $isShared := and (include "platform.isPart" $) (lookup "v1" "Service" $namespace "database-rw") (not (lookup "v1" "Service" $namespace "postgres")) }}
{{- if or $isShared (regexMatch `sslrootcert=/etc/tradewind/ca/(database|personal-keys)` $url) }}
{{- fail (printf "the databases in this namespace are on CloudNativePG, but these values would point %s at the chart's own pod: set global.postgres.cloudNativePG" .user) }}
{{- end }}
{{- else if and $host (ne $host (printf "%s-rw" $cluster)) }}
{{- $copy := lookup "postgresql.cnpg.io/v1" "Database" $namespace (include "platform.nameInCluster" (list $cluster .database)) | default dict }}
{{- if not (dig "metadata" "annotations" "tradewind.dev/copied-at" "" $copy) }}
{{- fail (printf "the database %s is on %s, and would be empty in the cluster %s: put the new values under global.postgres.next, deploy, and run `tradewind cluster copy-databases` (docs/operate/postgresql.md)" .database $host $cluster) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
