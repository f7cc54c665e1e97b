{{/* What a service gets into a server with, `(list scope server)`: as its chart makes it, or as the Secret of somebody else has it. */}}
{{- define "platform.passwordOf" -}}
{{- $scope := index . 0 -}}
{{- $key := printf "%s-password" (index . 1) -}}
{{- $made := get (include "service.credentials" $scope | fromJson) $key -}}
{{- $made | default (dig "data" $key "" (lookup "v1" "Secret" $scope.Release.Namespace (include "service.secretOf" .) | default dict)) -}}
{{- end }}
