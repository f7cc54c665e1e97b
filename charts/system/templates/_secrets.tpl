{{/* A service's password for a server: the generated one, or else the one in the existing Secret. `(list scope server)` */}}
{{- define "platform.passwordOf" -}}
{{- $scope := index . 0 -}}
{{- $key := printf "%s-password" (index . 1) -}}
{{- $made := get (include "service.credentials" $scope | fromJson) $key -}}
{{- $made | default (dig "data" $key "" (lookup "v1" "Secret" $scope.Release.Namespace (include "service.secretOf" .) | default dict)) -}}
{{- end }}

{{/*
The generated passwords of a server's users, as JSON, by file name. A server reads them at its start, so an empty volume needs no Job.
Passwords of existing Secrets are left out, since a copy could be out of date. `(list scope server)`
*/}}
{{- define "platform.startPasswords" -}}
{{- $server := last . -}}
{{- $files := dict -}}
{{- range $scope := (first .).Subcharts -}}
{{- if and (hasKey $scope.Values "users") (include "service.makes" (list $scope $server)) -}}
{{- $_ := set $files (printf "%s.password" (include "service.name" $scope)) (include "platform.passwordOf" (list $scope $server)) -}}
{{- end -}}
{{- end -}}
{{ toJson $files }}
{{- end }}

{{/* The user's own Secrets from which a server reads passwords at its start, as JSON, by file name. `(list scope server)` */}}
{{- define "platform.mountedSecrets" -}}
{{- $generated := include "platform.startPasswords" . | fromJson -}}
{{- $secrets := dict -}}
{{- if ne (toString (first .).Values.global.secrets.mountInServers) "false" -}}
{{- range include "platform.accountSecrets" (first .) | fromJsonArray -}}
{{- $file := printf "%s.password" .user -}}
{{- if and (eq .server (last $)) (not (hasKey $generated $file)) }}{{ $_ := set $secrets $file .secret }}{{ end -}}
{{- end -}}
{{- end -}}
{{ toJson $secrets }}
{{- end }}

{{/* The names of the files with passwords that a server has at its start, as a JSON list. `(list scope server)` */}}
{{- define "platform.passwordFiles" -}}
{{ keys (include "platform.startPasswords" . | fromJson) (include "platform.mountedSecrets" . | fromJson) | toJson }}
{{- end }}

{{/* The sources of those files, for a projected volume. `(list scope server)` */}}
{{- define "platform.passwordSources" -}}
- secret: { name: {{ last . }}-passwords, optional: true }
{{- range $file, $secret := include "platform.mountedSecrets" . | fromJson }}
- secret: { name: {{ $secret }}, items: [{ key: {{ last $ }}-password, path: {{ $file }} }] }
{{- end }}
{{- end }}

{{/* One Secret holds the generated passwords, so that a new service does not change the volumes of the server's pod. `(list scope server)` */}}
{{- define "platform.startPasswordsSecret" -}}
{{- with include "platform.startPasswords" . | fromJson }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ last $ }}-passwords
  labels: {{- include "platform.labels" $ | nindent 4 }}
type: Opaque
data:
  {{- range $file, $password := . }}
  {{ $file }}: {{ b64enc $password | quote }}
  {{- end }}
---
{{- end }}
{{- end }}

{{/* A shell function for the servers' start scripts. Kubernetes updates a mounted Secret in place, but tells the process nothing. */}}
{{- define "platform.followFile" -}}
# `follow FILE COMMAND...` runs the command in the background after each change of the file, until the command succeeds.
follow() {
  local seen now
  seen=$(<"$1")
  (
    set +e
    while true; do
      sleep 5
      now=$(cat "$1") && [ "$now" != "$seen" ] && "${@:2}" && seen=$now
    done
  ) &
}
{{- end }}
