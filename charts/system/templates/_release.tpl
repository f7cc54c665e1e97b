{{/* All resources of a system with its own servers, except its Secrets. Those are in a separate file, for `helm template --show-only`. */}}
{{- define "platform.system" }}
{{- include "platform.documents" (list . "formChecks") }}
{{- if include "platform.runsServices" . }}
{{- include "platform.documents" (list . "checks" "postgres" "rabbitmq" "accounts" "kafka" "gateway" "borrowers" "partners" "listeners" "collector" "resilience") }}
{{- end }}
{{- include "platform.documents" (list . "cloudNativePG" "programs" "alerts" "dashboards") }}
{{- end }}

{{/* All resources of a release that is part of another system, and uses that system's servers and gateway. */}}
{{- define "platform.part" }}
{{- include "platform.documents" (list . "part" "cloudNativePG" "borrowers" "partners" "accounts" "listeners" "resilience" "alerts" "dashboards") }}
{{- end }}

{{/* Whether this release is part of another system. Its chart has no values for a gateway. */}}
{{- define "platform.isPart" -}}
{{- if not (hasKey .Values "gateway") }}yes{{ end -}}
{{- end }}

{{/* Renders the named templates as YAML documents, and skips empty ones. `(list scope name…)` */}}
{{- define "platform.documents" }}
{{- range rest . }}
{{- with include (printf "platform.render.%s" .) (first $) | trim | trimPrefix "---" | trim }}
---
{{ . }}
{{- end }}
{{- end }}
{{- end }}

{{/* A system's chart may redefine each of the following templates. The first adds rules to the PrometheusRule. */}}
{{- define "platform.own.alerts" }}{{ "" }}{{ end }}

{{/* Further tail-sampling policies of the collector. */}}
{{- define "platform.own.tracePolicies" }}{{ "" }}{{ end }}

{{/* The first steps that the installation notes suggest. */}}
{{- define "platform.own.firstSteps" -}}
From the folder of your project (the commands open their own port-forwards):
  export TOPOLOGY=kubernetes NAMESPACE={{ .Release.Namespace }}
  npx tradewind status
  npx tradewind ledger check --wait 60s
{{- end }}
