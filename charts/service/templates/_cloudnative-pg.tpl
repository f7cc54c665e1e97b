{{/*
The CloudNativePG cluster of a database. It is empty for the chart's own pod, and for a server that the values name.
`(list postgres database)`, where `postgres` has the form of `global.postgres`.
*/}}
{{- define "service.clusterOf" -}}
{{- $postgres := first . -}}
{{- $name := last . | replace "_" "-" -}}
{{- if and $postgres.cloudNativePG (eq $postgres.host "postgres") (not $postgres.peers) -}}
{{- $own := $postgres.ownClusters | default list | join " " | replace "_" "-" | splitList " " -}}
{{- if eq $name "personal-keys" }}personal-keys{{ else if has $name $own }}database-{{ $name }}{{ else }}database{{ end -}}
{{- end -}}
{{- end }}

{{/* Whether CloudNativePG runs the release's databases. */}}
{{- define "service.onCloudNativePG" -}}
{{- if include "service.clusterOf" (list .Values.global.postgres "") }}yes{{ end -}}
{{- end }}

{{/* The databases of `tradewind serve` on CloudNativePG by variable, as JSON. There are none if the Secret `database` names another server. */}}
{{- define "service.serveDatabases" -}}
{{- $databases := dict -}}
{{- if and .Values.serveDatabases (include "service.onCloudNativePG" .) -}}
{{- $url := dig "data" "DATABASE_URL" "" (lookup "v1" "Secret" .Release.Namespace "database" | default dict) | b64dec -}}
{{- if or (not $url) (regexMatch "@database(-serve)?-rw[:./]" $url) }}{{ $databases = .Values.serveDatabases }}{{ end -}}
{{- end -}}
{{ toJson $databases }}
{{- end }}

{{/* The connection strings that the chart writes into the Secret `database`, as JSON. */}}
{{- define "service.serveConnections" -}}
{{- $found := dict -}}
{{- if include "service.generates" (list . "database") -}}
{{- range $variable, $database := include "service.serveDatabases" . | fromJson -}}
{{- $password := include "service.password" (list $ "database" "postgres-password") -}}
{{- $_ := set $found $variable (printf "postgres://serve:%s@%s" $password (include "service.databaseAddress" (list $ $database))) -}}
{{- end -}}
{{- end -}}
{{ toJson $found }}
{{- end }}

{{/* The CloudNativePG clusters to which a workload connects, as a JSON list. */}}
{{- define "service.clusters" -}}
{{- $clusters := list -}}
{{- range concat (values (.Values.databases | default dict)) (include "service.serveDatabases" . | fromJson | values) -}}
{{- $clusters = append $clusters (include "service.clusterOf" (list $.Values.global.postgres .)) -}}
{{- end -}}
{{ compact $clusters | uniq | sortAlpha | toJson }}
{{- end }}

{{/* A role's password in the format that CloudNativePG reads. `(list scope name password)` */}}
{{- define "service.roleSecret" -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ index . 1 }}-postgres-role
  labels: {{- include "service.labels" (first .) | nindent 4 }}
    cnpg.io/reload: "true"
  annotations:
    {{- include "service.keep" . | nindent 4 }}
type: kubernetes.io/basic-auth
stringData:
  username: {{ index . 1 | replace "-" "_" | quote }}
  password: {{ last . | quote }}
{{- end }}
