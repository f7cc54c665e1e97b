{{/* All resources of a system that brings its own servers, but for its Secrets: `helm template --show-only` finds those in a file of their own. */}}
{{- define "platform.system" }}
{{- include "platform.documents" (list . "checks" "postgres" "rabbitmq" "kafka" "gateway" "listeners" "collector" "resilience" "alerts" "dashboards") }}
{{- end }}

{{/* All resources of a release that is part of another system, and uses the servers and the gateway of that. */}}
{{- define "platform.part" }}
{{- include "platform.documents" (list . "part" "accounts" "listeners") }}
{{- end }}

{{/* What these templates render, without an empty document between them. `(list scope name…)` */}}
{{- define "platform.documents" }}
{{- range rest . }}
{{- with include (printf "platform.render.%s" .) (first $) | trim | trimPrefix "---" | trim }}
---
{{ . }}
{{- end }}
{{- end }}
{{- end }}

{{/* A system's chart may define each of the following anew. Further rules of its PrometheusRule: */}}
{{- define "platform.own.alerts" }}{{ "" }}{{ end }}

{{/* Further policies by which the collector keeps a trace. */}}
{{- define "platform.own.tracePolicies" }}{{ "" }}{{ end }}

{{/* What the notes of an installation suggest to do first. */}}
{{- define "platform.own.firstSteps" -}}
From the folder of your project (the commands open their own port-forwards):
  export TOPOLOGY=kubernetes NAMESPACE={{ .Release.Namespace }}
  npx tradewind status
  npx tradewind ledger check --wait 60s
{{- end }}
