{{/* Whether the release uses a server that runs in the chart's own pods. `(list scope server)` */}}
{{- define "platform.runsPods" -}}
{{- $isReplaced := and (eq (last .) "postgres") (include "service.onCloudNativePG" (first .)) -}}
{{- if and (get (first .).Values (last .)).enabled (not $isReplaced) }}yes{{ end -}}
{{- end }}

{{/*
Each pair of a role and a database that it logs in to, as a JSON list. `owns` is false for the reader. `secret` and `variable` say where
the connection string is.
*/}}
{{- define "platform.logins" -}}
{{- $reader := (include "platform.access" . | fromJson).postgres.reader -}}
{{- $logins := list -}}
{{- range $scope := .Subcharts -}}
{{- if and $scope.Values.databases (not $scope.Values.users.postgres) -}}
{{- $user := include "service.name" $scope -}}
{{- range $variable, $database := $scope.Values.databases -}}
{{- $logins = append $logins (dict "user" $user "database" $database "owns" (ne $user $reader) "secret" (include "service.secretOf" (list $scope "postgres")) "variable" $variable "isGenerated" (include "service.makes" (list $scope "postgres"))) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with .Subcharts.oneDatabase -}}
{{- range $variable, $database := include "service.serveDatabases" . | fromJson -}}
{{- $logins = append $logins (dict "user" "serve" "database" $database "owns" true "secret" "database" "variable" $variable "isGenerated" (include "service.generates" (list $ "database")) "isServe" true) -}}
{{- end -}}
{{- end -}}
{{ toJson $logins }}
{{- end }}

{{/*
What the release has on CloudNativePG, as JSON. Each cluster has its `databases` and `roles` by name, and `isOwn` if this release makes it.
During a move, a database is also in the cluster that `global.postgres.next` gives it.
*/}}
{{- define "platform.clusters" -}}
{{- $now := .Values.global.postgres -}}
{{- $isPart := include "platform.isPart" . -}}
{{- $clusters := dict -}}
{{- $next := deepCopy $now -}}
{{- range $key, $value := $now.next }}{{ $_ := set $next $key $value }}{{ end -}}
{{- range $postgres := list $now $next -}}
{{- if include "service.clusterOf" (list $postgres "") -}}
{{- $logins := include "platform.logins" $ | fromJsonArray -}}
{{- /* The first release can run the cluster of the keys for further releases. */ -}}
{{- if regexMatch `"personal.keys"` (toJson $postgres.ownClusters) }}{{ $logins = append $logins (dict "database" "personal_keys") }}{{ end -}}
{{- range $logins -}}
{{- $name := include "service.clusterOf" (list $postgres .database) -}}
{{- $cluster := get $clusters $name | default (dict "isOwn" (or (not $isPart) (hasPrefix "database-" $name)) "databases" dict "roles" dict) -}}
{{- $_ := set $clusters $name $cluster -}}
{{- $present := include "service.clusterOf" (list $now .database) | default "postgres-0" -}}
{{- include "platform.addLogin" (list $cluster . (eq $present $name | ternary "" $present)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{ toJson $clusters }}
{{- end }}

{{/*
Adds a login's database and roles to a cluster. pg_hba.conf admits a role to a database only if it is, or belongs to, the role of that name.
So a new database does not change the cluster, which may belong to another release. `(list cluster login movesFrom)`
*/}}
{{- define "platform.addLogin" -}}
{{- $cluster := first . -}}
{{- $login := index . 1 -}}
{{- $hasKeys := eq $login.database "personal_keys" -}}
{{- if and $hasKeys $cluster.isOwn -}}
{{- $_ := set $cluster.databases "personal_keys" (dict "service" "personal-keys" "movesFrom" (last .)) -}}
{{- end -}}
{{- if $login.owns -}}
{{- $role := replace "-" "_" $login.user -}}
{{- $groups := without (append (dig $role "inRoles" list $cluster.roles) $login.database) $role | uniq -}}
{{- $_ := set $cluster.roles $role (dict "user" $login.user "inRoles" $groups) -}}
{{- if not $hasKeys -}}
{{- $_ := set $cluster.databases $login.database (dict "service" $login.user "movesFrom" (last .) "isServe" $login.isServe) -}}
{{- if not (hasKey $cluster.roles $login.database) }}{{ $_ := set $cluster.roles $login.database dict }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* The name of a Database or a DatabaseRole. Such a resource cannot change its cluster, so the name differs by cluster. `(list cluster name)` */}}
{{- define "platform.nameInCluster" -}}
{{ if ne (first .) "database" }}{{ first . }}.{{ end }}{{ last . | replace "_" "-" }}
{{- end }}
