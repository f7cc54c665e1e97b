{{/* Whether each service has pods of its own. The chart of a system that is part of another has no `runAs`, and says yes. */}}
{{- define "platform.runsServices" -}}
{{- if dig "services" true (.Values.runAs | default dict) }}yes{{ end -}}
{{- end }}

{{/*
Fits a query or a legend to the release. On one database, Prometheus gives each series the name of the one Deployment as `service`, and
keeps the series' own label as `exported_service`. `(list scope text)`
*/}}
{{- define "platform.byService" -}}
{{- if include "platform.runsServices" (first .) }}{{ last . }}{{ else }}{{ regexReplaceAll `\bservice\b` (last .) "exported_service" }}{{ end -}}
{{- end }}

{{/* Rejects values that only separate services would act on. */}}
{{- define "platform.render.formChecks" }}
{{- if not (include "platform.runsServices" .) }}
{{- if not .Subcharts.oneDatabase }}{{ fail "runAs: with neither services nor oneDatabase there is nothing to install" }}{{ end }}
{{- if .Values.listeners }}{{ fail "listeners read Kafka, so they need runAs.services; on one database they read the log over HTTP (docs/build/listeners.md)" }}{{ end }}
{{- if .Values.resilience.enabled }}{{ fail "resilience.enabled needs runAs.services; use oneDatabase.autoscaling" }}{{ end }}
{{- if and .Values.global.traces.enabled (not .Values.global.traces.endpoint) }}{{ fail "global.traces.endpoint is missing: without runAs.services there is no collector" }}{{ end }}
{{- end }}
{{- end }}

{{- define "platform.oneDatabaseNotes" -}}
{{ .Release.Name }} is installed on one database, with Tradewind {{ .Chart.AppVersion }}, in the namespace {{ .Release.Namespace }}.
{{- $name := include "service.name" .Subcharts.oneDatabase }}

  kubectl --namespace {{ .Release.Namespace }} rollout status deployment/{{ $name }}
  kubectl --namespace {{ .Release.Namespace }} port-forward service/{{ $name }} 8080
  kubectl --namespace {{ .Release.Namespace }} exec deployment/{{ $name }} -- {{ .Subcharts.oneDatabase.Values.command | empty | ternary "node platform/cli/main.ts" "tradewind" }} status
{{- end }}
