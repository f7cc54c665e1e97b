{{/* A service's password for a server: the generated one, or else the one in the existing Secret. `(list scope server)` */}}
{{- define "platform.passwordOf" -}}
{{- $scope := index . 0 -}}
{{- $key := printf "%s-password" (index . 1) -}}
{{- $made := get (include "service.credentials" $scope | fromJson) $key -}}
{{- $made | default (dig "data" $key "" (lookup "v1" "Secret" $scope.Release.Namespace (include "service.secretOf" .) | default dict)) -}}
{{- end }}
