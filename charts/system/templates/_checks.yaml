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
{{- with .Values.global.traces }}
{{- if and .endpoint (not .enabled) }}{{ fail "global.traces.endpoint: services send no traces unless global.traces.enabled is true" }}{{ end }}
{{- end }}
{{- if and (.Values.collector | default dict).exporters (not (include "platform.collects" .)) }}
{{- fail "collector.exporters: there is a collector only if global.traces.enabled is true and global.traces.endpoint is empty" }}
{{- end }}
{{- end }}
