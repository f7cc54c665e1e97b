{{/*
A Job that creates the PostgreSQL roles and databases and the RabbitMQ users of this release's services. It is not a hook, because
`helm --wait` would run a hook only after the pods that need the accounts are ready. Its name ends in a hash of its pod and the
passwords, so that it runs again when they change.
*/}}
{{- define "platform.render.accounts" }}
{{- $pod := include "platform.accountsPod" . | trim }}
{{- if $pod }}
{{- $name := printf "%s-accounts" .Release.Name }}
{{- $passwords := list }}
{{- range omit .Subcharts "system" "ledger" }}{{ $passwords = append $passwords (include "service.credentials" .) }}{{ end }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ list $pod $passwords | toJson | sha256sum | trunc 8 }}
  labels: {{- include "platform.labels" (list . $name) | nindent 4 }}
spec:
  backoffLimit: 6
  template:
    metadata:
      labels: {{- include "platform.selector" (list . $name) | replace "component: server" "component: accounts" | nindent 8 }}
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

{{- define "platform.accountsPod" }}
{{- $access := include "platform.access" . | fromJson }}
{{- $global := .Values.global }}
{{- $accounts := dict }}
{{- if and .Values.postgres.enabled $access.postgres.databases }}
{{- $_ := set $accounts "postgres" (merge (pick $global.postgres "host" "port") $access.postgres) }}
{{- end }}
{{- if and .Values.rabbitmq.enabled $access.rabbitmq.users }}
{{- $_ := set $accounts "rabbitmq" (merge (pick $global.rabbitmq "host" "vhost") $access.rabbitmq) }}
{{- end }}
{{- if $accounts }}
{{- $services := omit .Subcharts "system" "ledger" }}
{{- range $name, $scope := .Subcharts }}{{ if include "service.isProgram" $scope }}{{ $_ := unset $services $name }}{{ end }}{{ end }}
{{ include "platform.podSecurity" . | replace ": 999" ": 1000" }}
{{ include "service.scheduling" (list dict $global list) }}
restartPolicy: Never
containers:
  - name: accounts
    image: {{ include "service.image" (keys $services | sortAlpha | first | get $services) }}
    imagePullPolicy: {{ $global.image.pullPolicy }}
    args: [platform/deploy/pod/accounts.ts, /etc/tradewind]
    env:
      - { name: ACCOUNTS, value: {{ toJson $accounts | replace "$" "$$" | quote }} }
      - { name: NODE_EXTRA_CA_CERTS, value: /etc/tradewind/ca.crt }
    resources:
      requests: { cpu: 50m, memory: 96Mi }
      limits: { memory: 256Mi }
    {{- include "service.containerSecurity" . | nindent 4 }}
    volumeMounts: [{ name: tradewind, mountPath: /etc/tradewind, readOnly: true }]
volumes:
  - name: tradewind
    projected:
      defaultMode: 0440
      sources:
        - secret: { name: servers-ca, items: [{ key: ca.crt, path: ca.crt }] }
        {{- range $server, $_ := $accounts }}
        - secret: { name: {{ $server }}-admin, items: [{ key: password, path: {{ $server }}/admin }] }
        {{- range $name, $scope := $services }}
        {{- if get $scope.Values (eq $server "postgres" | ternary "databases" $server) }}
        - secret: { name: {{ include "service.secretOf" (list $scope $server) }}, items: [{ key: {{ $server }}-password, path: {{ $server }}/{{ $name }} }] }
        {{- end }}
        {{- end }}
        {{- end }}
{{- end }}
{{- end }}
