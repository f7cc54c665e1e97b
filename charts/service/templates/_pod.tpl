{{/* Fields that all pods share: the ServiceAccount, an unprivileged security context, pull Secrets and scheduling. */}}
{{- define "service.podSecurity" -}}
serviceAccountName: {{ include "service.account" . }}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- if not .Values.global.assignedUser }}
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  {{- end }}
  seccompProfile: { type: RuntimeDefault }
{{- include "service.pullSecrets" . }}
{{ include "service.scheduling" (list .Values .Values.global (include "service.evictions" . | fromYamlArray)) }}
{{- end }}

{{- define "service.pullSecrets" -}}
{{- with .Values.global.image.pullSecrets }}
imagePullSecrets:
{{- range . }}
  - name: {{ . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "service.containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: {{ not .Values.development }}
  capabilities: { drop: [ALL] }
{{- end }}

{{/*
The sidecars and the init containers of the values. A sidecar is an init container that goes on running, so it keeps no Job from ending.
Each gets the service's security context unless it has its own, since a restricted namespace would refuse the pod.
*/}}
{{- define "service.initContainers" -}}
{{- $security := include "service.containerSecurity" . | fromYaml -}}
{{- $all := list -}}
{{- range concat (include "service.shared" (list . "sidecars") | fromJsonArray) .Values.sidecars -}}
{{- $all = append $all (merge (dict "restartPolicy" "Always") .) -}}
{{- end -}}
{{- with concat $all .Values.initContainers -}}
initContainers:
  {{- range . }}
  - {{ if hasKey . "securityContext" }}{{ toJson . }}{{ else }}{{ merge dict . $security | toJson }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Tolerations that keep a pod on a failed node for `evictAfterSeconds`. */}}
{{- define "service.evictions" -}}
{{- range list "not-ready" "unreachable" }}
- { key: node.kubernetes.io/{{ . }}, operator: Exists, effect: NoExecute, tolerationSeconds: {{ $.Values.evictAfterSeconds }} }
{{- end }}
{{- end }}

{{/* The Secrets with CA certificates as JSON, by server. */}}
{{- define "service.authorities" -}}
{{- $found := dict -}}
{{- range include "service.clusters" . | fromJsonArray }}{{ $_ := set $found . (printf "%s-ca" .) }}{{ end -}}
{{- if and .Values.databases (not $found) }}{{ with .Values.global.postgres.caSecret }}{{ $_ := set $found "postgres" . }}{{ end }}{{ end -}}
{{- if .Values.rabbitmq }}{{ with .Values.global.rabbitmq.caSecret }}{{ $_ := set $found "rabbitmq" . }}{{ end }}{{ end -}}
{{- if .Values.kafka }}{{ with include "service.kafkaCa" . }}{{ $_ := set $found "kafka" . }}{{ end }}{{ end -}}
{{ toJson $found }}
{{- end }}

{{/* Whether the Jobs of a scheduled CronJob share a persistent volume. */}}
{{- define "service.hasStorage" -}}
{{- if and (eq .Values.workload "CronJob") .Values.schedule .Values.storage.size }}yes{{ end -}}
{{- end }}

{{/* A pod that only has the CronJob's claim bound. It does not mount the volume, which a running Job may have on another node. */}}
{{- define "service.bindingPod" -}}
metadata:
  labels: {{- include "service.podLabels" . | replace "component: service" "component: binding" | nindent 4 }}
  {{- with .Values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "service.podSecurity" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: bind
      image: {{ include "service.image" . }}
      imagePullPolicy: {{ .Values.global.image.pullPolicy }}
      command: [node, --version]
      resources: {{- include "service.resources" . | nindent 8 }}
      {{- include "service.containerSecurity" . | nindent 6 }}
  volumes: [{ name: state, persistentVolumeClaim: { claimName: {{ include "service.name" . }}-state } }]
{{- end }}

{{/*
The volumes that `scratch`, `findsRoutes`, `checksLedger`, `development` and `storage` need, each with its mount, as JSON. A volume that the
values mount at /tmp replaces the scratch volume.
*/}}
{{- define "service.ownVolumes" -}}
{{- $own := list -}}
{{- $paths := list -}}
{{- range concat (include "service.shared" (list . "volumeMounts") | fromJsonArray) .Values.volumeMounts }}{{ $paths = append $paths (trimSuffix "/" .mountPath) }}{{ end -}}
{{- if and .Values.scratch (not (has "/tmp" $paths)) -}}
{{- $own = append $own (dict "volume" (dict "name" "tradewind-scratch" "emptyDir" dict) "mount" (dict "name" "tradewind-scratch" "mountPath" "/tmp")) -}}
{{- end -}}
{{- if .Values.findsRoutes -}}
{{- $volume := dict "name" "tradewind-routes" "configMap" (dict "name" "gateway-routes" "optional" true) -}}
{{- $own = append $own (dict "volume" $volume "mount" (dict "name" "tradewind-routes" "mountPath" "/etc/tradewind-routes" "readOnly" true)) -}}
{{- end -}}
{{- if .Values.development -}}
{{- $volume := dict "name" "tradewind-saved" "configMap" (dict "name" (printf "%s-saved-files" .Release.Name) "optional" true) -}}
{{- $own = append $own (dict "volume" $volume "mount" (dict "name" "tradewind-saved" "mountPath" "/etc/tradewind-saved" "readOnly" true)) -}}
{{- end -}}
{{- if .Values.checksLedger -}}
{{- $volume := dict "name" "tradewind-acknowledgements" "configMap" (dict "name" "ledger-acknowledgements" "optional" true) -}}
{{- $own = append $own (dict "volume" $volume "mount" (dict "name" "tradewind-acknowledgements" "mountPath" "/etc/tradewind-ledger" "readOnly" true)) -}}
{{- end -}}
{{- if include "service.hasStorage" . -}}
{{- $volume := dict "name" "tradewind-storage" "persistentVolumeClaim" (dict "claimName" (printf "%s-state" (include "service.name" .))) -}}
{{- $own = append $own (dict "volume" $volume "mount" (dict "name" "tradewind-storage" "mountPath" "/var/lib/tradewind")) -}}
{{- end -}}
{{ toJson $own }}
{{- end }}

{{- define "service.volumes" -}}
{{- $authorities := include "service.authorities" . | fromJson -}}
{{- $others := concat (include "service.shared" (list . "volumes") | fromJsonArray) .Values.volumes -}}
{{- range include "service.ownVolumes" . | fromJsonArray }}{{ $others = append $others .volume }}{{ end -}}
{{- $certificate := include "service.kafkaCertificate" . -}}
{{- if or $authorities $certificate .Values.files $others -}}
volumes:
  {{- if or $authorities $certificate .Values.files }}
  - name: tradewind
    projected:
      defaultMode: 0440
      sources:
        {{- range $server, $secret := $authorities }}
        - secret: { name: {{ $secret }}, items: [{ key: ca.crt, path: ca/{{ $server }}.crt }] }
        {{- end }}
        {{- if $certificate }}
        {{- $prefix := .Values.global.kafka.certificateName | default "tls" }}
        - secret: { name: {{ include "service.kafkaSecret" . }}, items: [{ key: {{ $prefix }}.crt, path: kafka/tls.crt }, { key: {{ $prefix }}.key, path: kafka/tls.key }] }
        {{- end }}
        {{- range $path, $from := .Values.files }}
        - secret: { name: {{ $from.secret }}, items: [{ key: {{ $from.key }}, path: {{ $path }} }] }
        {{- end }}
  {{- end }}
  {{- with $others }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "service.volumeMounts" -}}
{{- $ours := or (include "service.authorities" . | fromJson) (include "service.kafkaCertificate" .) .Values.files -}}
{{- $others := concat (include "service.shared" (list . "volumeMounts") | fromJsonArray) .Values.volumeMounts -}}
{{- range include "service.ownVolumes" . | fromJsonArray }}{{ $others = append $others .mount }}{{ end -}}
{{- if or $ours $others -}}
volumeMounts:
  {{- if $ours }}
  - { name: tradewind, mountPath: /etc/tradewind, readOnly: true }
  {{- end }}
  {{- with $others }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The termination grace period: the preStop sleep, the drain and the shutdown, plus 5 s. */}}
{{- define "service.graceSeconds" -}}
{{ add .Values.drain.preStopSeconds (div (add .Values.drain.drainMs .Values.drain.stopWithinMs 999) 1000) 5 }}
{{- end }}
