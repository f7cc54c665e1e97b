{{- define "platform.render.resilience" }}
{{- if (.Values.resilience).enabled }}
{{- $services := deepCopy .Values.resilience.services }}
{{- range $name, $scope := .Subcharts }}
{{- if $scope.Values.activePassive }}{{ $_ := get $services $name | default dict | merge (dict "failover" dict) | set $services $name }}{{ end }}
{{- end }}
{{- /* A namespace has one operator, which also manages the services of the parts. */}}
{{- $ofOperator := empty (include "platform.isPart" .) | ternary (print "app.kubernetes.io/instance: " .Release.Name) "app.kubernetes.io/part-of: tradewind" }}
{{- $canaries := list }}
{{- range $name, $spec := $services }}
{{- $scope := get $.Subcharts $name }}
{{- if not $scope }}{{ fail (printf "resilience.services: there is no service %s" $name) }}{{ end }}
{{- if and $spec.signals (not (include "service.scaledElsewhere" $scope)) }}{{ fail (printf "resilience.services.%s needs %s.replicas to be null, or each upgrade would set the number of pods again (scaledElsewhere: true does the same where Helm drops a null)" $name $name) }}{{ end }}
{{- if and $spec.signals $.Values.resilience.damping (not (hasKey $spec "damping")) }}{{ $_ := set $spec "damping" dict }}{{ end }}
---
apiVersion: tradewind.dev/v1alpha1
kind: ResilientService
metadata:
  name: {{ include "service.name" $scope }}
  labels: {{- include "platform.labels" (list $ $name) | nindent 4 }}
spec:
  deployment: {{ include "service.name" $scope }}
  {{- toYaml $spec | nindent 2 }}
{{- $ports := list }}
{{- if or (hasKey $spec "health") (hasKey $spec "failover") }}{{ $ports = append $ports (dig "health" "port" 9090 $spec) }}{{ end }}
{{- if hasKey $spec "canary" }}{{ $ports = append $ports (dig "canary" "port" 9090 $spec) }}{{ $canaries = append $canaries (include "service.name" $scope) }}{{ end }}
{{- if $spec.signals }}{{ $ports = append $ports 9090 }}{{ end }}
{{- range $spec.signals }}{{ $ports = append $ports (dig "requestsInFlight" "port" 9090 .) }}{{ end }}
{{- if and $ports $.Values.global.networkPolicy.enabled }}
---
# Lets the operator probe the health and read the load of the service's pods.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "service.name" $scope }}-operator
  labels: {{- include "platform.labels" (list $ $name) | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: {{ include "service.name" $scope }}
      app.kubernetes.io/instance: {{ $.Release.Name }}
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: { app.kubernetes.io/component: operator, {{ $ofOperator }} } } }]
      ports:
        {{- range uniq $ports }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
{{- end }}
{{- end }}
{{- $operator := get $.Subcharts "tradewind-operator" }}
{{- with and $operator $canaries }}
---
{{- include "operator.canaryRights" (list $operator (printf "%s-service-canaries" $operator.Values.name) .) }}
{{- end }}
{{- end }}
{{- end }}
