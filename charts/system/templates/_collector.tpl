{{/* Whether the services' traces go to a collector of this chart. */}}
{{- define "platform.collects" -}}
{{- with .Values.global.traces }}{{ if and .enabled (not .endpoint) }}yes{{ end }}{{ end -}}
{{- end }}

{{/*
The collector's configuration. Tail sampling decides on a whole trace `decisionSeconds` after its first span, and later spans
follow that decision.
*/}}
{{- define "platform.collectorConfig" -}}
extensions:
  health_check: { endpoint: ":13133" }
receivers:
  otlp: { protocols: { http: { endpoint: ":4318" } } }
processors:
  memory_limiter: { check_interval: 1s, limit_percentage: 80, spike_limit_percentage: 20 }
  tail_sampling:
    decision_wait: {{ .Values.collector.decisionSeconds }}s
    decision_cache: { sampled_cache_size: 100000, non_sampled_cache_size: 100000 }
    policies:
      - { name: failed, type: status_code, status_code: { status_codes: [ERROR] } }
      - { name: slow, type: latency, latency: { threshold_ms: {{ .Values.collector.slowMs }} } }
      # A saga without an outcome by now is slow, however short its spans are so far.
      - name: unsettled-saga
        type: and
        and:
          and_sub_policy:
            - { name: started, type: string_attribute, string_attribute: { key: tradewind.saga.state, values: [started] } }
            - name: no-outcome
              type: not
              not: { not_sub_policy: { name: outcome, type: string_attribute, string_attribute: { key: tradewind.saga.state, values: [confirmed, cancelled] } } }
      {{- with include "platform.own.tracePolicies" . | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      - name: wanted-by-the-client
        type: ottl_condition
        ottl_condition: { span: ['resource.attributes["service.name"] == "gateway" and span.kind == SPAN_KIND_SERVER and span.parent_span_id != SpanID(0x0000000000000000)'] }
      - { name: share, type: probabilistic, probabilistic: { sampling_percentage: {{ .Values.collector.sharePercent }} } }
  # The console takes 4 MB at once.
  batch: { timeout: 200ms, send_batch_size: 500, send_batch_max_size: 1000 }
exporters:
  otlp_http/console: { endpoint: "http://console-headless:4318", encoding: json }
  {{- with .Values.collector.exporters }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
service:
  extensions: [health_check]
  telemetry: { metrics: { level: none } }
  pipelines:
    traces:
      receivers: [otlp]
      processors: [memory_limiter, tail_sampling, batch]
      exporters: {{ keys .Values.collector.exporters | sortAlpha | concat (list "otlp_http/console") | toJson }}
{{- end }}
