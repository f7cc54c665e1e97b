{{- define "platform.render.dashboards" }}
{{- if and (.Values.dashboards).enabled .Values.global.monitoring.enabled }}
{{- /* A rate needs several scrapes of each service, so the dashboards use the longest scrape interval. */}}
{{- $longest := dict "ms" 0 }}
{{- range .Subcharts }}
{{- if and (eq .Values.workload "Deployment") .Values.monitor.enabled }}
{{- $text := .Values.monitor.interval }}
{{- $ms := mul (regexFind "^[0-9]+" $text | atoi) (get (dict "ms" 1 "s" 1000 "m" 60000) (regexFind "[a-z]+" $text)) }}
{{- if gt $ms (int64 $longest.ms) }}{{ $longest = dict "ms" $ms "text" $text }}{{ end }}
{{- end }}
{{- end }}
{{- /* A dashboard of the system's own chart replaces the general one of the same name. */}}
{{- $dashboards := dict }}
{{- range list .Subcharts.system.Files .Files }}
{{- range $path, $bytes := .Glob "dashboards/*.json" }}{{ $_ := set $dashboards $path (toString $bytes) }}{{ end }}
{{- end }}
{{- if not (include "platform.runsServices" .) }}
{{- $dashboards = omit $dashboards "dashboards/scaling.json" }}
{{- /* One Deployment balances only its calls of programs. */}}
{{- if not (include "platform.access" . | fromJson).programs }}{{ $dashboards = omit $dashboards "dashboards/load-balancing.json" }}{{ end }}
{{- end }}
{{- /* Grafana's sidecar writes the files of all namespaces into one folder, and Grafana needs distinct ids and titles there. */}}
{{- $namespace := .Release.Namespace }}
{{- $own := dig "perNamespace" true .Values.dashboards }}
{{- $prefix := "" }}
{{- if and $own (ne $namespace "tradewind") }}{{ $prefix = printf "%s." $namespace }}{{ end }}
{{- /* A part gets the dashboards about services, narrowed to its own. Those of the first release show the whole namespace. */}}
{{- $part := empty (include "platform.isPart" .) | ternary "" .Release.Name }}
{{- $ofPart := printf "service=~%q" (include "platform.scraped" .) }}
{{- if $part }}
{{- $prefix = printf "%s.%s." $namespace $part }}
{{- $dashboards = omit $dashboards "dashboards/failover.json" "dashboards/scaling.json" "dashboards/service-levels.json" }}
{{- end }}
{{- range $path, $text := $dashboards }}
{{- $name := $path | base | trimSuffix ".json" }}
{{- $dashboard := fromJson $text }}
{{- range dig "templating" "list" list $dashboard }}
{{- if and (eq .name "scrape_interval") $longest.text }}{{ $_ := set . "query" $longest.text }}{{ end }}
{{- if and (eq .name "namespace") $own }}{{ $_ := set . "current" (dict "selected" true "text" $namespace "value" $namespace) }}{{ end }}
{{- end }}
{{- if $prefix }}
{{- $uid := $dashboard.uid | default $name }}
{{- $_ := set $dashboard "uid" (printf "%s-%s" (trunc 31 $uid) (print $prefix $uid | sha256sum | trunc 8)) }}
{{- $_ := set $dashboard "title" (printf "%s (%s)" $dashboard.title (list $namespace $part | compact | join ", ")) }}
{{- end }}
{{- if and (not (include "platform.runsServices" $)) (has $name (list "failover" "service-levels")) }}
{{- /* One Deployment has no balancer, and no console that reports the ledger's verdict. */}}
{{- $shown := list }}
{{- range $dashboard.panels }}{{ if not (regexMatch `balancer_|ledger_verdict|"title":"Ledger"` (toJson .)) }}{{ $shown = append $shown . }}{{ end }}{{ end }}
{{- $_ := set $dashboard "panels" $shown }}
{{- end }}
{{- if and $part (eq $name "load-balancing") }}
{{- range $dashboard.panels }}{{ if eq .title "Gateways" }}{{ $_ := set $dashboard "panels" (without $dashboard.panels .) }}{{ end }}{{ end }}
{{- end }}
{{- range $dashboard.panels }}
{{- range $target := .targets }}
{{- if and $part .expr (not ($.Files.Get $path)) }}{{ $_ := set . "expr" (.expr | replace `, service="gateway"` "" | replace `"$namespace"` (print `"$namespace", ` $ofPart)) }}{{ end }}
{{- range $key, $value := pick $target "expr" "legendFormat" }}{{ $_ := set $target $key (include "platform.byService" (list $ $value)) }}{{ end }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ with $part }}{{ . }}-{{ end }}dashboard-{{ $name }}
  labels: {{- include "platform.labels" (list $ "dashboards") | nindent 4 }}
    {{- with $.Values.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $.Values.dashboards.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ $prefix }}tradewind-{{ $name }}.json: |-
    {{- toRawJson $dashboard | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
