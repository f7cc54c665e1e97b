{{/* All resources for PostgreSQL on CloudNativePG. */}}
{{- define "platform.render.cloudNativePG" }}
{{- $clusters := include "platform.clusters" . | fromJson }}
{{- include "platform.checkPostgres" (list . $clusters) }}
{{- range $name, $cluster := $clusters }}
{{- if $cluster.isOwn }}
{{- if include "platform.runsServices" $ }}
{{- $reader := (include "platform.access" $ | fromJson).postgres.reader }}
{{- $_ := set $cluster.roles $reader (dict "user" $reader "inRoles" (eq $name "personal-keys" | ternary list (list "pg_read_all_data"))) }}
{{- end }}
{{- include "platform.cluster" (list $ $name) }}
{{- if $.Values.postgres.backups.bucket }}{{ include "platform.backups" (list $ $name) }}{{ end }}
{{- if $.Values.global.monitoring.enabled }}{{ include "platform.clusterMonitor" (list $ $name) }}{{ end }}
{{- if $.Values.global.networkPolicy.enabled }}{{ include "platform.clusterPolicy" (list $ $name) }}{{ end }}
{{- end }}
{{- if $.Values.global.networkPolicy.enabled }}{{ include "platform.clientPolicy" (list $ $name) }}{{ end }}
{{- include "platform.rolesAndDatabases" (list $ $name $cluster) }}
{{- end }}
{{- end }}

{{/* These resources may be pruned: with `retain`, the role and the database stay in PostgreSQL. `(list scope name cluster)` */}}
{{- define "platform.rolesAndDatabases" }}
{{- $scope := first . }}
{{- $cluster := index . 1 }}
{{- range $name, $role := (last .).roles }}
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: {{ include "platform.nameInCluster" (list $cluster $name) }}
  labels: {{- include "platform.labels" (list $scope $cluster) | nindent 4 }}
spec:
  cluster: { name: {{ $cluster }} }
  name: {{ quote $name }}
  databaseRoleReclaimPolicy: retain
  {{- with $role.user }}
  login: true
  passwordSecret: { name: {{ . }}-postgres-role }
  {{- end }}
  {{- with $role.inRoles }}
  inRoles: {{ toJson . }}
  {{- end }}
{{- end }}
{{- range $name, $database := (last .).databases }}
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: {{ include "platform.nameInCluster" (list $cluster $name) }}
  labels: {{- include "platform.labels" (list $scope $cluster) | nindent 4 }}
  annotations:
    tradewind.dev/service: {{ quote $database.service }}
    {{- if and $scope.Subcharts.recover (not $database.isServe) }}
    tradewind.dev/recovered-by: {{ include "service.name" $scope.Subcharts.recover }}
    {{- end }}
    {{- with $database.movesFrom }}
    tradewind.dev/moves-from: {{ . }}
    {{- end }}
spec:
  cluster: { name: {{ $cluster }} }
  name: {{ quote $name }}
  owner: {{ replace "-" "_" $database.service | quote }}
  databaseReclaimPolicy: retain
  {{- if include "platform.runsServices" $scope }}
  # CloudNativePG admits only the owner to a new database. Console, status and ledger connect as the reader.
  permissions: { connect: [{ name: {{ (include "platform.access" $scope | fromJson).postgres.reader }}, type: grant }] }
  {{- end }}
{{- end }}
{{- end }}

{{/* The Secrets of `tradewind serve`. Takes the scope of that workload. */}}
{{- define "platform.serveSecrets" }}
{{- with include "service.serveConnections" . | fromJson }}
{{- $password := include "service.password" (list $ "database" "postgres-password") }}
---
apiVersion: v1
kind: Secret
metadata:
  name: database
  labels: {{- include "service.labels" $ | nindent 4 }}
  annotations: {{- include "service.keep" $ | nindent 4 }}
type: Opaque
stringData: {{- set . "postgres-password" $password | toYaml | nindent 2 }}
---
{{ include "service.roleSecret" (list $ "serve" $password) }}
{{- end }}
{{- end }}
