{{/* The container's resources. Kubernetes refuses a CPU request above the limit, so a low limit lowers the request. */}}
{{- define "service.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- $request := ($resources.requests).cpu -}}
{{- $limit := ($resources.limits).cpu -}}
{{- $most := include "service.millicores" $limit | float64 -}}
{{- if and $most (gt (include "service.millicores" $request | float64) $most) -}}
{{- $_ := set $resources.requests "cpu" $limit -}}
{{- end -}}
{{ toYaml $resources }}
{{- end }}

{{/* Converts a quantity of CPU, such as 250m or 0.25, to millicores; 0 for none. */}}
{{- define "service.millicores" -}}
{{- if hasSuffix "m" (toString .) }}{{ trimSuffix "m" . }}{{ else }}{{ mulf . 1000 }}{{ end -}}
{{- end }}
