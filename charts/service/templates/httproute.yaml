{{- if and (eq .Values.workload "Deployment") .Values.httpRoute.enabled }}
{{- $route := .Values.httpRoute }}
{{- $backends := list (dict "name" (include "service.name" .) "port" 8080) }}
{{- $matches := dict }}
{{- with include "service.pathPrefix" . }}{{ $matches = dict "matches" (list (dict "path" (dict "type" "PathPrefix" "value" .))) }}{{ end }}
{{- if not $route.parentRefs }}{{ fail (printf "%s: httpRoute.parentRefs names no Gateway" (include "service.name" .)) }}{{ end }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "service.name" . }}
  labels: {{- include "service.labels" . | nindent 4 }}
  {{- with $route.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  parentRefs: {{- toYaml $route.parentRefs | nindent 4 }}
  {{- with $route.hostnames }}
  hostnames: {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range $route.rules | default (list dict) }}
    {{- $redirects := false }}
    {{- range .filters }}{{ if eq .type "RequestRedirect" }}{{ $redirects = true }}{{ end }}{{ end }}
    {{- $rule := merge dict . $matches }}
    {{- $isOurs := not (or $redirects (hasKey . "backendRefs")) }}
    {{- range .backendRefs }}{{ if eq .name (include "service.name" $) }}{{ $isOurs = true }}{{ end }}{{ end }}
    {{- if and $isOurs $route.requestTimeout (not (hasKey . "timeouts")) }}{{ $_ := set $rule "timeouts" (dict "request" $route.requestTimeout) }}{{ end }}
    - {{ ternary $rule (merge dict $rule (dict "backendRefs" $backends)) (or $redirects (hasKey . "backendRefs")) | toYaml | nindent 6 | trim }}
    {{- end }}
{{- end }}
