{{- define "platform.render.alerts" }}
{{- if and (.Values.alerts).enabled .Values.global.monitoring.enabled }}
{{- $isPart := include "platform.isPart" . }}
{{- $alerts := include (empty $isPart | ternary "platform.alerts" "platform.partAlerts") . | fromYamlArray }}
{{- range $alert := $alerts }}
{{- $_ := set .annotations "runbook_url" (printf "%s#%s" $.Values.alerts.runbooks (lower .alert)) }}
{{- $_ := set .labels "namespace" $.Release.Namespace }}
{{- if $isPart }}{{ $_ := set .labels "release" $.Release.Name }}{{ end }}
{{- if not (regexMatch `\b(up{|exported_service)` .expr) }}
{{- $_ := set . "expr" (include "platform.byService" (list $ .expr)) }}
{{- range $key, $text := pick .annotations "summary" }}{{ $_ := set $alert.annotations $key (replace "$labels.service" (include "platform.byService" (list $ "$labels.service")) $text) }}{{ end }}
{{- end }}
{{- end }}
{{- $levels := tpl (.Files.Get "files/service-levels.json") . | fromJsonArray }}
{{- range $levels }}{{ $_ := set . "expr" (include "platform.byService" (list $ .expr)) }}{{ end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: tradewind{{ if $isPart }}-{{ .Release.Name }}{{ end }}
  labels: {{- include "platform.labels" (list . "tradewind") | nindent 4 }}
    {{- with include "service.monitoringLabels" . }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  groups:
    {{- if $levels }}
    # `tradewind generate` writes these rules, and `tpl` fills in the chart's values.
    - name: tradewind-service-levels
      rules: {{- toYaml $levels | nindent 8 }}
    {{- end }}
    - name: tradewind
      rules: {{- toYaml $alerts | nindent 8 }}
{{- end }}
{{- end }}
