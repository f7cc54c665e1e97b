{{/* NetworkPolicy peers for the programs and the services of a part that send requests to the gateway, as JSON. */}}
{{- define "platform.gatewayClients" -}}
{{- $clients := list -}}
{{- range .Subcharts -}}
{{- $isUnlisted := or (include "service.isProgram" .) (include "platform.isPart" $) -}}
{{- if and $isUnlisted (has "gateway" (concat (.Values.asks | default list) (.Values.reaches | default list))) -}}
{{- $clients = append $clients (include "service.peer" (include "service.name" .) | fromYaml) -}}
{{- end -}}
{{- end -}}
{{ toJson $clients }}
{{- end }}

{{/* Lets the programs of remote services post their own events at http://gateway:8080, also on one database. */}}
{{- define "platform.render.programs" }}
{{- with include "platform.gatewayClients" . | fromJsonArray }}
{{- $entrance := $.Subcharts.gateway | default $.Subcharts.oneDatabase }}
{{- if not $.Subcharts.gateway }}
apiVersion: v1
kind: Service
metadata:
  name: gateway
  labels: {{- include "platform.labels" (list $ "gateway") | nindent 4 }}
spec:
  selector: {{- include "service.selector" $entrance | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
{{- end }}
{{- if $.Values.global.networkPolicy.enabled }}
{{- include "platform.openWays" (list $ (dict (include "service.name" $entrance) (dict "Ingress" (dict "8080" .)))) }}
{{- end }}
{{- end }}
{{- end }}
