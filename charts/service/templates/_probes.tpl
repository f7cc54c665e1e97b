{{/* The container's probes, with the timings that the values replace. */}}
{{- define "service.probes" -}}
{{- $probes := include (include "service.isProgram" . | empty | ternary "service.ownProbes" "service.programProbes") . | fromYaml -}}
{{- range $kind, $timings := .Values.probes -}}
{{- with get $probes (printf "%sProbe" $kind) }}{{ $_ := mergeOverwrite . $timings }}{{ end -}}
{{- end -}}
{{ toYaml $probes }}
{{- end }}

{{/*
The startup probe checks only that the process is alive, since the service waits for its servers by itself. A starting or unready service
holds its answer to the readiness probe until it is ready, so that it need not wait for the next one. In development, the liveness probe
restarts nothing, and only tells the operator how to ask the pod.
*/}}
{{- define "service.ownProbes" -}}
{{- if not .Values.development }}
startupProbe:
  httpGet: { path: /health/live, port: admin }
  periodSeconds: 1
  timeoutSeconds: 2
  failureThreshold: 60
{{- end }}
livenessProbe:
  httpGet: { path: /health/live, port: admin }
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: {{ .Values.development | empty | ternary 3 100000 }}
readinessProbe:
  httpGet: { path: /health/ready, port: admin, httpHeaders: [{ name: Prefer, value: wait=2 }] }
  periodSeconds: 3
  timeoutSeconds: 3
  failureThreshold: 2
{{- end }}

{{- define "service.programProbes" -}}
{{- $check := "tcpSocket: { port: http }" -}}
{{- with .Values.program.health }}{{ $check = printf "httpGet: { path: %q, port: http }" . }}{{ end -}}
startupProbe: { {{ $check }}, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 300 }
livenessProbe: { {{ $check }}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3 }
readinessProbe: { {{ $check }}, periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 2 }
{{- end }}
