{{/* The routes of the listeners, as the JSON that the gateway reads. */}}
{{- define "platform.listenerRoutes" -}}
{{- $routes := list -}}
{{- range $name, $listener := .Values.listeners -}}
{{- with $listener.route -}}
{{- $roles := hasKey . "roles" | ternary .roles (list "operator") -}}
{{- $routes = append $routes (dict "name" $name "path" .path "roles" $roles "origin" (printf "http://%s:%d" $name (int $listener.port))) -}}
{{- end -}}
{{- end -}}
{{ toJson $routes }}
{{- end }}

{{/* Rejects a listener whose name or path is already taken, or whose values cannot work. `(list scope name listener)` */}}
{{- define "platform.checkListener" -}}
{{- $scope := index . 0 -}}
{{- $name := index . 1 -}}
{{- $listener := index . 2 -}}
{{- $access := include "platform.access" $scope | fromJson -}}
{{- if has $name $access.names }}{{ fail (printf "listeners.%s: a service or the platform has that name; choose another" $name) }}{{ end -}}
{{- range $listener.topics -}}
{{- if not (has . $access.kafka.readable) }}{{ fail (printf "listeners.%s.topics: there is no topic %s, but %s" $name . (join ", " $access.kafka.readable)) }}{{ end -}}
{{- end -}}
{{- if and $listener.storage (gt (int $listener.replicas) 1) }}{{ fail (printf "listeners.%s: storage is one volume, so replicas cannot be more than 1" $name) }}{{ end -}}
{{- with $listener.route -}}
{{- if not $listener.port }}{{ fail (printf "listeners.%s.route needs listeners.%s.port" $name $name) }}{{ end -}}
{{- if not $scope.Subcharts.gateway }}{{ fail (printf "listeners.%s.route: only the release that has the gateway can give a listener a route" $name) }}{{ end -}}
{{- $first := splitList "/" .path | rest | first -}}
{{- $taken := $access.paths | default ($scope.Subcharts.system.Files.Get "files/paths.json" | fromJsonArray) -}}
{{- if has $first $taken }}{{ fail (printf "listeners.%s.route.path: a service or the gateway has routes beneath /%s; choose another" $name $first) }}{{ end -}}
{{- range $other, $each := omit $scope.Values.listeners $name -}}
{{- if eq (dig "route" "path" "" $each) $listener.route.path }}{{ fail (printf "listeners.%s and listeners.%s have the same route.path" $name $other) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* The settings of a listener's Kafka client as JSON, by environment variable. `(list scope name listener)` */}}
{{- define "platform.listenerSecret" -}}
{{- $scope := index . 0 -}}
{{- $name := index . 1 -}}
{{- $data := dict "KAFKA_BROKERS" (include "service.kafkaBrokers" $scope) "KAFKA_SECURITY_PROTOCOL" "SASL_SSL" "KAFKA_USERNAME" $name "KAFKA_GROUP" $name -}}
{{- $_ := set $data "KAFKA_MECHANISM" ($scope.Values.global.kafka.authentication | default "scram-sha-512" | upper) -}}
{{- range $key, $value := omit (include "service.kafkaOauth" $scope | fromJson) "module" }}{{ $_ := set $data (printf "KAFKA_OAUTH_%s" (snakecase $key | upper)) $value }}{{ end -}}
{{- $_ := set $data "KAFKA_TOPICS" (join "," (index . 2).topics) -}}
{{- $_ := set $data "KAFKA_PASSWORD" (include "service.password" (list $scope (printf "%s-listener" $name) "KAFKA_PASSWORD")) -}}
{{- with include "service.kafkaCa" $scope -}}
{{- $_ := set $data "KAFKA_CA_FILE" "/etc/tradewind/ca/kafka.crt" -}}
{{- with dig "data" "ca.crt" "" (lookup "v1" "Secret" $scope.Release.Namespace . | default dict) }}{{ $_ := set $data "KAFKA_CA" (b64dec .) }}{{ end -}}
{{- end -}}
{{ toJson $data }}
{{- end }}

{{- define "platform.listenerLabels" -}}
{{ include "platform.labels" . | replace "component: server" "component: listener" }}
{{- end }}

{{/* The Secret of each listener. With an external Kafka, you create the user, its password and this Secret yourself. */}}
{{- define "platform.listenerSecrets" }}
{{- range $name, $listener := .Values.listeners }}
{{- if and $.Values.kafka.enabled (include "service.generates" (list $ (printf "%s-listener" $name))) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-listener
  labels: {{- include "platform.listenerLabels" (list $ $name) | nindent 4 }}
type: Opaque
stringData: {{- include "platform.listenerSecret" (list $ $name $listener) | fromJson | toYaml | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
