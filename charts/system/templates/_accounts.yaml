{{/*
A Job that gives the running servers this release's roles, databases, users and passwords. It is no hook of Helm, because `helm --wait`
would run a hook only after the pods that need the accounts are ready. Its name ends in a hash of its pod and the revision, so that
it runs with each upgrade, as it does with each sync of Argo CD.
*/}}
{{- define "platform.render.accounts" }}
{{- $pod := include "platform.accountsPod" . | trim }}
{{- if $pod }}
{{- $name := include "platform.accountsName" . }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ list $pod .Release.Revision | toJson | sha256sum | trunc 8 }}
  labels: {{- include "platform.labels" (list . $name) | nindent 4 }}
  annotations:
    argocd.argoproj.io/hook: Sync
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
spec:
  backoffLimit: 6
  template:
    metadata:
      labels: {{- include "platform.selector" (list . $name) | replace "component: server" "component: accounts" | nindent 8 }}
        {{- include "service.commonLabels" . | trim | nindent 8 }}
    spec: {{- $pod | nindent 6 }}
{{- if .Values.global.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "platform.labels" (list . $name) | nindent 4 }}
spec:
  {{ include "service.peer" $name }}
  policyTypes: [Ingress, Egress]
  {{- with .Values.global.networkPolicy.ingress }}
  ingress: {{- toYaml . | nindent 4 }}
  {{- end }}
  egress:
    {{- include "service.toDns" . | nindent 4 }}
    - { to: [{ {{- include "service.peer" "postgres" -}} }], ports: [{ port: 5432, protocol: TCP }] }
    - { to: [{ {{- include "service.peer" "rabbitmq" -}} }], ports: [{ port: 15671, protocol: TCP }] }
    {{- with .Values.global.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "platform.accountsName" }}{{ .Release.Name }}-accounts{{ end }}

{{/* The server, user and Secret of each account of this release, as a JSON list. */}}
{{- define "platform.accountSecrets" }}
{{- $access := include "platform.access" . | fromJson }}
{{- $users := dict "postgres" list "rabbitmq" list }}
{{- range concat (values $access.postgres.databases) (include "platform.roles" . | fromJson | keys) }}
{{- $_ := set $users "postgres" (append $users.postgres (replace "_" "-" .)) }}
{{- end }}
{{- range $access.rabbitmq.users }}{{ $_ := set $users "rabbitmq" (append $users.rabbitmq .name) }}{{ end }}
{{- $found := list }}
{{- range $server, $names := $users }}
{{- range $scope := $.Subcharts }}
{{- $user := include "service.name" $scope }}
{{- if and (include "platform.runsPods" (list $ $server)) (has $user $names) }}
{{- if and (eq $server "rabbitmq") (not $scope.Values.rabbitmq) }}{{ fail (printf "no password for %s on RabbitMQ: it needs `rabbitmq: true`" $user) }}{{ end }}
{{- $found = append $found (dict "server" $server "user" $user "secret" (include "service.secretOf" (list $scope $server))) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $found }}
{{- end }}

{{- define "platform.accountsPod" }}
{{- $access := include "platform.access" . | fromJson }}
{{- $global := .Values.global }}
{{- $accounts := dict }}
{{- if and (include "platform.runsPods" (list . "postgres")) $access.postgres.databases }}
{{- $_ := set $accounts "postgres" (merge (pick $global.postgres "host" "port" "caSecret") $access.postgres) }}
{{- if not (include "platform.isPart" .) }}
{{- $_ := set $accounts.postgres "roles" (include "platform.roles" . | fromJson | keys | sortAlpha) }}
{{- $_ := set $accounts.postgres "keyHolders" (without (include "platform.keyHolders" . | fromJsonArray) $access.postgres.reader) }}
{{- end }}
{{- end }}
{{- if and .Values.rabbitmq.enabled $access.rabbitmq.users }}
{{- $_ := set $accounts "rabbitmq" (merge (pick $global.rabbitmq "host" "vhost") $access.rabbitmq) }}
{{- end }}
{{- if $accounts }}
{{- $services := omit .Subcharts "system" "ledger" }}
{{- range $name, $scope := .Subcharts }}{{ if include "service.isProgram" $scope }}{{ $_ := unset $services $name }}{{ end }}{{ end }}
{{- $lender := .Subcharts.console | default (keys $services | sortAlpha | first | get $services) }}
serviceAccountName: {{ include "service.account" $lender }}
{{ include "platform.podSecurity" . | replace ": 999" ": 1000" }}
{{ include "service.scheduling" (list dict $global list) }}
restartPolicy: Never
containers:
  - name: accounts
    image: {{ include "service.image" $lender }}
    imagePullPolicy: {{ $global.image.pullPolicy }}
    args: [platform/deploy/pod/accounts.ts, /etc/tradewind]
    env:
      - { name: ACCOUNTS, value: {{ toJson $accounts | replace "$" "$$" | quote }} }
      {{- if and $accounts.rabbitmq $global.rabbitmq.caSecret }}
      - { name: NODE_EXTRA_CA_CERTS, value: /etc/tradewind/rabbitmq/ca.crt }
      {{- end }}
    resources:
      requests: { cpu: 50m, memory: 96Mi }
      limits: { memory: 256Mi }
    {{- /* skaffold copies a saved file to every running container of an image, and fails if one is read-only. */}}
    {{- include "service.containerSecurity" $lender | nindent 4 }}
    volumeMounts: [{ name: tradewind, mountPath: /etc/tradewind, readOnly: true }]
volumes:
  - name: tradewind
    projected:
      defaultMode: 0440
      sources:
        {{- $secrets := include "platform.accountSecrets" . | fromJsonArray }}
        {{- range $server, $_ := $accounts }}
        {{- with (get $global $server).caSecret }}
        - secret: { name: {{ . }}, items: [{ key: ca.crt, path: {{ $server }}/ca.crt }] }
        {{- end }}
        - secret: { name: {{ $server }}-admin, items: [{ key: password, path: {{ $server }}/admin }] }
        {{- range $secrets }}
        {{- if eq .server $server }}
        - secret: { name: {{ .secret }}, items: [{ key: {{ $server }}-password, path: {{ $server }}/{{ .user }} }] }
        {{- end }}
        {{- end }}
        {{- end }}
{{- end }}
{{- end }}
