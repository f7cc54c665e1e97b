{{/* Whether the pods run a program in any language, which has no admin port. */}}
{{- define "service.isProgram" -}}
{{- if (.Values.program).enabled }}yes{{ end -}}
{{- end }}

{{/* A list of `global` for all services, as JSON. A program gets none, since they may hold the system's secrets. `(list scope key)` */}}
{{- define "service.shared" -}}
{{- if include "service.isProgram" (first .) }}[]{{ else }}{{ get (first .).Values.global (last .) | default list | toJson }}{{ end -}}
{{- end }}

{{/* The ports of the addresses in the settings of `connectsBy` that `network.egress` has no rule for, as JSON. */}}
{{- define "service.outsidePorts" -}}
{{- $ports := list -}}
{{- range .Values.connectsBy -}}
{{- range get $.Values.settings . | toString | nospace | splitList "," | compact -}}
{{- $host := regexReplaceAll `^.*://|/.*$` . "" -}}
{{- $ports = append $ports (include "service.portOf" (dict "host" $host "scheme" (contains "http://" . | ternary "http" "https"))) -}}
{{- end -}}
{{- end -}}
{{- range .Values.network.egress }}{{ range .ports }}{{ $ports = without $ports (toString .port) }}{{ end }}{{ end -}}
{{ uniq $ports | toJson }}
{{- end }}
