{{- define "platform.render.checks" }}
{{- /* Rejects values that would render, but would not do what their author expects. */ -}}
{{- $secrets := list "*" "callers" "database" "identity" "servers-authority" "servers-ca" "postgres-admin" "postgres-tls" "rabbitmq-admin" "rabbitmq-tls" }}
{{- range $name, $_ := .Values.listeners }}{{ $secrets = append $secrets (printf "%s-listener" $name) }}{{ end }}
{{- range $name, $scope := omit .Subcharts "system" }}
{{- $secrets = append $secrets (printf "%s-credentials" (include "service.name" $scope)) }}
{{- if and $scope.Values.activePassive (not $.Values.resilience.enabled) }}{{ fail (printf "%s.activePassive needs resilience.enabled: the operator says which pod is active" $name) }}{{ end }}
{{- if and $scope.Values.activePassive (dig "services" $name "failover" "label" "" $.Values.resilience) }}{{ fail (printf "resilience.services.%s.failover.label: with %s.activePassive, the Service selects tradewind.dev/role; leave the label out" $name $name) }}{{ end }}
{{- range $server, $user := empty $scope.Values.borrowsCredentials | ternary $scope.Values.users dict }}
{{- range $other, $owner := $.Subcharts }}
{{- if and $user (eq $user (include "service.name" $owner)) (get $owner.Values.credentials $server) (not (get $scope.Values.credentials $server)) }}
{{- fail (printf "%s.credentials.%s is missing: it is %s's user, whose Secret %s.credentials.%s names" $name $server $user $other $server) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range .Values.global.secrets.existing }}
{{- if not (has . $secrets) }}{{ fail (printf "global.secrets.existing: the charts make no Secret %s, but %s" . (without $secrets "*" | sortAlpha | join ", ")) }}{{ end }}
{{- end }}
{{- include "platform.checkRenames" . }}
{{- with .Values.global.traces }}
{{- if and .endpoint (not .enabled) }}{{ fail "global.traces.endpoint: services send no traces unless global.traces.enabled is true" }}{{ end }}
{{- end }}
{{- if and (.Values.collector | default dict).exporters (not (include "platform.collects" .)) }}
{{- fail "collector.exporters: there is a collector only if global.traces.enabled is true and global.traces.endpoint is empty" }}
{{- end }}
{{- end }}

{{/* Rejects an upgrade that removes a service with a database and adds another one, which would start empty if it is the same service. */}}
{{- define "platform.checkRenames" }}
{{- $access := include "platform.access" . | fromJson }}
{{- $running := list }}
{{- $gone := "" }}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items }}
{{- $running = append $running .metadata.name }}
{{- $isOurs := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name }}
{{- $isKnown := has .metadata.name (concat $access.names ($access.abandoned | default list) (list "serve")) }}
{{- if and $isOurs (not $isKnown) (contains `"name":"DATABASE_URL"` (toJson .spec.template.spec.containers)) }}{{ $gone = .metadata.name }}{{ end }}
{{- end }}
{{- range $scope := empty $gone | ternary dict .Subcharts }}
{{- $name := include "service.name" $scope }}
{{- if and (eq ($scope.Values.workload | toString) "Deployment") (has (replace "-" "_" $name) (values $access.postgres.databases)) (not (has $name $running)) }}
{{- fail (printf "%s would start with an empty database, while the database of %s is no longer used. Was it renamed? If so, keep contract('%s', …), since a service must keep its name. If nobody needs the data, add '%s' to the system's `abandoned`. If another release takes %s over, add %s in a later upgrade" $name $gone $gone $gone $gone $name) }}
{{- end }}
{{- end }}
{{- end }}
