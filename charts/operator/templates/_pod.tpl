{{/* Labels of the operator's pods. Fails if `podLabels` overrides a label that selectors use. */}}
{{- define "operator.podLabels" -}}
{{- $own := include "operator.selector" . | fromYaml | merge (dict "app.kubernetes.io/part-of" "tradewind") -}}
{{- range $label, $_ := .Values.podLabels -}}
{{- if hasKey $own $label }}{{ fail (printf "%s: podLabels cannot change %s, by which its pods are found" $.Values.name $label) }}{{ end -}}
{{- end -}}
{{ merge $own (.Values.podLabels | default dict) (.Values.global.commonLabels | default dict) | toYaml }}
{{- end }}

{{/* Scheduling fields of the operator's pods. The chart's own values take precedence over `global`. */}}
{{- define "operator.scheduling" -}}
{{- $pod := dict "tolerations" list -}}
{{- range list "nodeSelector" "affinity" "priorityClassName" "tolerations" -}}
{{- $value := get $.Values . | default (get $.Values.global .) -}}
{{- if $value }}{{ $_ := set $pod . $value }}{{ end -}}
{{- end -}}
{{- with include "operator.ownPriorityClass" . }}{{ $_ := set $pod "priorityClassName" . }}{{ end -}}
{{- if hasKey .Values "evictAfterSeconds" -}}
{{- range list "not-ready" "unreachable" -}}
{{- $eviction := dict "key" (print "node.kubernetes.io/" .) "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" (int $.Values.evictAfterSeconds) -}}
{{- $isTolerated := false -}}
{{- range $pod.tolerations }}{{ $isTolerated = or $isTolerated (eq (.key | default "") $eviction.key) }}{{ end -}}
{{- if not $isTolerated }}{{ $_ := append $pod.tolerations $eviction | set $pod "tolerations" }}{{ end -}}
{{- end -}}
{{- end -}}
{{ toYaml $pod }}
{{- end }}

{{/* Topology spread constraints: one for nodes, then those of the values. A constraint without a selector counts the operator's pods. */}}
{{- define "operator.spread" -}}
{{- $own := dict "matchLabelKeys" (list "pod-template-hash") "labelSelector" (dict "matchLabels" (include "operator.selector" . | fromYaml)) -}}
{{- $nodes := dict "topologyKey" "kubernetes.io/hostname" "maxSkew" 1 "whenUnsatisfiable" (.Values.spread | default "ScheduleAnyway") "nodeTaintsPolicy" "Honor" -}}
{{- range prepend (.Values.topologySpreadConstraints | default .Values.global.topologySpreadConstraints | default list) $nodes }}
- {{ empty .labelSelector | ternary (merge dict . $own) . | toYaml | nindent 2 | trim }}
{{- end }}
{{- end }}

{{/* Environment variables of the container, without duplicates. Precedence: `env`, then the chart's variables, then `global.env`. */}}
{{- define "operator.environment" -}}
{{- $own := .Values.env | default list -}}
{{- $taken := list -}}
{{- range $own -}}
{{- if has .name (list "HOST" "ADMIN_PORT") }}{{ fail (printf "%s: env cannot change %s, which probes and Services rely on" $.Values.name .name) }}{{ end -}}
{{- $taken = append $taken .name -}}
{{- end -}}
{{- $others := list -}}
{{- range concat (include "operator.variables" . | fromYamlArray) (.Values.global.env | default list) -}}
{{- if not (has .name (append $taken "ADMIN_PORT")) }}{{ $others = append $others . }}{{ $taken = append $taken .name }}{{ end -}}
{{- end -}}
{{ concat $others $own | toYaml }}
{{- end }}

{{/* The container's resources. Kubernetes refuses a CPU request above the limit, so a low limit lowers the request. */}}
{{- define "operator.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- $limit := include "operator.millicores" ($resources.limits).cpu | float64 -}}
{{- if and $limit (gt (include "operator.millicores" ($resources.requests).cpu | float64) $limit) -}}
{{- $_ := set $resources.requests "cpu" $resources.limits.cpu -}}
{{- end -}}
{{ toYaml $resources }}
{{- end }}

{{/* A quantity of CPU, such as 250m or 0.25, in millicores; 0 for none. */}}
{{- define "operator.millicores" -}}
{{- if hasSuffix "m" (toString .) }}{{ trimSuffix "m" . }}{{ else }}{{ mulf . 1000 }}{{ end -}}
{{- end }}
