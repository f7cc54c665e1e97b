{{/*
The topics and users of a release that is part of another system, and NetworkPolicies that connect it to that system's pods.
NetworkPolicies are additive, so the other release needs no change.
*/}}
{{- define "platform.render.part" }}
{{- if .Values.kafka.enabled }}{{ include "platform.topicsAndUsers" . }}{{ end }}
{{- if .Values.global.networkPolicy.enabled }}
{{- if and (lookup "v1" "Service" .Release.Namespace "gateway") (not (lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace "gateway")) }}
{{- fail "the system in this namespace has no NetworkPolicies, and those of this release would shut its pods out: set global.networkPolicy.enabled to false" }}
{{- end }}
{{- $ours := list (dict "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/component" "service"))) }}
{{- $accounts := list (include "service.peer" (include "platform.accountsName" .) | fromYaml) }}
{{- $ledger := list }}
{{- with .Subcharts.ledger }}{{ $ledger = list (include "service.peer" (include "service.name" .) | fromYaml) }}{{ end }}
{{- $users := dict }}
{{- range list "databases" "rabbitmq" "kafka" }}{{ $_ := set $users . (include "platform.users" (list $ .) | fromYamlArray) }}{{ end }}
{{- $ways := dict "gateway" (dict "Egress" (dict "8080" $ours)) }}
{{- with include "platform.gatewayClients" . | fromJsonArray }}{{ $_ := set $ways.gateway "Ingress" (dict "8080" .) }}{{ end }}
{{- if not (include "service.onCloudNativePG" .) }}{{ $_ := set $ways "postgres" (dict "Ingress" (dict "5432" (concat $users.databases $accounts))) }}{{ end }}
{{- $_ := set $ways "rabbitmq" (dict "Ingress" (dict "5671" $users.rabbitmq "15671" (concat $accounts $ledger))) }}
{{- if $users.kafka }}{{ $_ := set $ways "kafka" (dict "Ingress" (dict "9093" $users.kafka)) }}{{ end }}
{{- if include "platform.collects" . }}{{ $_ := set $ways "collector" (dict "Ingress" (dict "4318" $ours)) }}{{ end }}
{{- include "platform.openWays" (list . $ways) }}
{{- end }}
{{- end }}

{{/* Lets the services of this release reach the services of other releases that they ask. */}}
{{- define "platform.render.partners" }}
{{- $ways := dict }}
{{- range $name, $scope := .Subcharts }}
{{- range $scope.Values.asks }}
{{- if and (not (hasKey $.Subcharts .)) (ne . "gateway") (or (include "platform.isPart" $) (has . (include "platform.access" $ | fromJson).names)) }}
{{- $callers := append (dig . "Ingress" "8080" list $ways) (include "service.peer" $name | fromYaml) }}
{{- $_ := set $ways . (dict "Ingress" (dict "8080" $callers)) }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.global.networkPolicy.enabled }}{{ include "platform.openWays" (list . $ways) }}{{ end }}
{{- end }}

{{/* NetworkPolicies for pods that have others already. `(list scope ways)`, with the peers by target, direction and port. */}}
{{- define "platform.openWays" }}
{{- $scope := first . }}
{{- range $target, $directions := last . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $target }}-for-{{ $scope.Release.Name }}
  labels: {{- include "platform.labels" (list $scope $target) | nindent 4 }}
spec:
  {{- if eq $target "kafka" }}
  podSelector: { matchLabels: { strimzi.io/name: {{ $scope.Values.global.kafka.cluster }}-kafka } }
  {{- else }}
  {{ include "service.peer" $target }}
  {{- end }}
  policyTypes: {{ keys $directions | sortAlpha | toJson }}
  {{- range $direction, $ports := $directions }}
  {{ lower $direction }}:
    {{- range $port, $peers := $ports }}
    {{- if $peers }}
    - {{ eq $direction "Ingress" | ternary "from" "to" }}: {{ toJson $peers }}
      ports: [{ port: {{ $port }}, protocol: TCP }]
    {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "platform.render.partNotes" -}}
{{ .Release.Name }} is installed in the namespace {{ .Release.Namespace }}. The gateway there serves its routes some seconds after its pods are ready.
{{- end }}
