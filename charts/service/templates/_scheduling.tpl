{{/*
A pod's scheduling fields. Its own values take precedence over `global`, and the given tolerations are always added. `(list own
global tolerations)`
*/}}
{{- define "service.scheduling" -}}
{{- $own := index . 0 -}}
{{- $all := index . 1 -}}
{{- $pod := dict -}}
{{- range list "nodeSelector" "affinity" "priorityClassName" -}}
{{- $value := get $own . | default (get $all .) -}}
{{- if $value }}{{ $_ := set $pod . $value }}{{ end -}}
{{- end -}}
{{- with concat (index . 2) ($own.tolerations | default $all.tolerations) }}{{ $_ := set $pod "tolerations" . }}{{ end -}}
{{- if $pod }}{{ toYaml $pod }}{{ end -}}
{{- end }}

{{/* Further topology spread constraints. A constraint without a selector gets the one in `defaults`. `(list own global defaults)` */}}
{{- define "service.spread" -}}
{{- $defaults := index . 2 -}}
{{- range (index . 0).topologySpreadConstraints | default (index . 1).topologySpreadConstraints }}
{{- $constraint := . }}
{{- if not .labelSelector }}{{ $constraint = merge dict . $defaults }}{{ end }}
- {{ toYaml $constraint | nindent 2 | trim }}
{{- end }}
{{- end }}
