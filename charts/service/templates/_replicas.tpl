{{/* Whether an autoscaler sets the number of pods: the chart's own, or an external one with `replicas` at `auto` or null. */}}
{{- define "service.autoscaled" -}}
{{- if or .Values.autoscaling.enabled (has .Values.replicas (list nil "auto")) }}yes{{ end -}}
{{- end }}

{{/* Whether there may be several pods. */}}
{{- define "service.several" -}}
{{- if or (include "service.autoscaled" .) (gt (int .Values.replicas) 1) }}yes{{ end -}}
{{- end }}
