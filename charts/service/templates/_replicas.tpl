{{/* Whether an autoscaler sets the number of pods: the chart's own, or an external one. */}}
{{- define "service.autoscaled" -}}
{{- if or .Values.autoscaling.enabled (include "service.scaledElsewhere" .) }}yes{{ end -}}
{{- end }}

{{/* Whether there may be several pods. */}}
{{- define "service.several" -}}
{{- if or (include "service.autoscaled" .) (gt (int .Values.replicas) 1) }}yes{{ end -}}
{{- end }}

{{/* Whether the values leave the number of pods to an autoscaler outside of this chart. */}}
{{- define "service.scaledElsewhere" -}}
{{- if or (kindIs "invalid" .Values.replicas) (and .Values.scaledElsewhere (eq (int .Values.replicas) 1)) }}yes{{ end -}}
{{- end }}
