{{- define "platform.render.secrets" }}
{{- if include "platform.runsServices" . }}
{{- /* Each Secret is generated unless global.secrets.existing lists it. */ -}}
{{- $signs := false }}
{{- range $server := list "postgres" "rabbitmq" }}
{{- if include "platform.runsPods" (list $ $server) }}
{{- if include "service.generates" (list $ (printf "%s-tls" $server)) }}
{{- $signs = true }}
{{ include "platform.certificateSecret" (list $ $server) }}
---
{{- end }}
{{- if include "service.generates" (list $ (printf "%s-admin" $server)) }}
# The administrator's password{{ if eq $server "rabbitmq" }}, and the Erlang cookie with which the nodes authenticate each other{{ end }}.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $server }}-admin
  labels: {{- include "platform.labels" (list $ $server) | nindent 4 }}
  annotations:
    {{- include "service.keep" . | nindent 4 }}
type: Opaque
stringData:
  password: {{ include "service.password" (list $ (printf "%s-admin" $server) "password") | quote }}
  {{- if eq $server "rabbitmq" }}
  cookie: {{ include "service.password" (list $ "rabbitmq-admin" "cookie") | quote }}
  {{- end }}
---
{{- end }}
{{- end }}
{{- end }}
{{- if or (include "platform.runsPods" (list . "postgres")) .Values.rabbitmq.enabled }}
{{- if include "service.generates" (list . "servers-ca") }}
{{- $signs = true }}
# The CA certificate with which clients verify the servers.
apiVersion: v1
kind: Secret
metadata:
  name: servers-ca
  labels: {{- include "platform.labels" (list . "servers-ca") | nindent 4 }}
  annotations:
    {{- include "service.keep" . | nindent 4 }}
type: Opaque
stringData:
  ca.crt: {{ get (include "service.authority" . | fromJson) "tls.crt" | quote }}
---
{{- end }}
{{- if and $signs (include "service.generates" (list . "servers-authority")) }}
# The CA that signs the servers' certificates, with its private key. No pod mounts this Secret.
apiVersion: v1
kind: Secret
metadata:
  name: servers-authority
  labels: {{- include "platform.labels" (list . "servers-authority") | nindent 4 }}
  annotations:
    {{- include "service.keep" . | nindent 4 }}
type: kubernetes.io/tls
stringData: {{- include "service.authority" . | fromJson | toYaml | nindent 2 }}
---
{{- end }}
{{- end }}
{{- if include "service.generates" (list . "identity") }}
# The key that signs the tokens of this installation's own issuer. The console mounts it, and the command line reads it with its user's
# Kubernetes permissions.
apiVersion: v1
kind: Secret
metadata:
  name: identity
  labels: {{- include "platform.labels" (list . "identity") | nindent 4 }}
  annotations:
    {{- include "service.keep" . | nindent 4 }}
type: Opaque
data:
  private.pem: {{ include "service.identity" . | b64enc }}
{{- end }}
{{- if include "service.generates" (list . "callers") }}
---
# The shared secret with which services prove to each other who the caller of a request is.
apiVersion: v1
kind: Secret
metadata:
  name: callers
  labels: {{- include "platform.labels" (list . "callers") | nindent 4 }}
  annotations:
    {{- include "service.keep" . | nindent 4 }}
type: Opaque
stringData:
  secret: {{ include "service.password" (list . "callers" "secret") | quote }}
{{- end }}
{{- end }}
{{- with .Subcharts.oneDatabase }}{{ include "platform.serveSecrets" . }}{{ end }}
{{- end }}
