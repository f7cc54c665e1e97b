{{- define "platform.render.rabbitmq" }}
{{- if .Values.rabbitmq.enabled }}
{{- /*
A lone node of three stays ready, so the pods do not tell whether the other nodes are down or were removed from RabbitMQ's cluster. After
removing them, scale the StatefulSet down by hand.
*/}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace "rabbitmq" | default dict }}
{{- $size := dig "spec" "replicas" 0 $running | int }}
{{- $wanted := int .Values.rabbitmq.replicas }}
{{- if gt $size $wanted }}
{{- fail (printf "rabbitmq.replicas is %d, but RabbitMQ has %d nodes, and its queues would lose their majority: set rabbitmq.replicas to 3" $wanted $size) }}
{{- end }}
{{- range dig "spec" "template" "spec" "containers" list $running }}
{{- if eq .name "rabbitmq" }}{{ include "platform.checkRabbitmqUpgrade" (list .image $.Values.rabbitmq.image) }}{{ end }}
{{- end }}
{{- $nodes := list }}
{{- range until (int .Values.rabbitmq.replicas) }}
{{- $nodes = append $nodes (printf "rabbitmq-%d.rabbitmq-nodes.%s.svc.%s" . $.Release.Namespace $.Values.global.clusterDomain) }}
{{- end }}
{{- include "platform.startPasswordsSecret" (list . "rabbitmq") }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: rabbitmq
  labels: {{- include "platform.labels" (list . "rabbitmq") | nindent 4 }}
data: {{- include "platform.rabbitmqFiles" (list . $nodes) | nindent 2 }}
  definitions.json: {{ include "platform.definitions" . | quote }}
---
apiVersion: v1
kind: Service
metadata:
  name: rabbitmq
  labels: {{- include "platform.labels" (list . "rabbitmq") | nindent 4 }}
spec:
  selector: {{- include "platform.selector" (list . "rabbitmq") | nindent 4 }}
  ports:
    - { name: amqps, port: {{ .Values.global.rabbitmq.port }}, targetPort: amqps }
    - { name: management, port: 15671, targetPort: management }
    - { name: prometheus, port: 15692, targetPort: prometheus }
---
# RabbitMQ's nodes find each other through this headless Service, even before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: rabbitmq-nodes
  labels: {{- include "platform.labels" (list . "rabbitmq") | replace "component: server" "component: nodes" | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "platform.selector" (list . "rabbitmq") | nindent 4 }}
  ports:
    - { name: epmd, port: 4369 }
    - { name: distribution, port: 25672 }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rabbitmq
  labels: {{- include "platform.labels" (list . "rabbitmq") | nindent 4 }}
automountServiceAccountToken: false
{{- if .Values.global.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rabbitmq
  labels: {{- include "platform.labels" (list . "rabbitmq") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "platform.selector" (list . "rabbitmq") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: {{- include "platform.users" (list . "rabbitmq") | trim | nindent 8 }}
      ports: [{ port: 5671, protocol: TCP }]
    - from:
        {{- range list "console" "ledger" "operator" "recover" "tradewind-operator" (include "platform.accountsName" .) }}
        - podSelector: { matchLabels: { app.kubernetes.io/name: {{ . }} } }
        {{- end }}
      ports: [{ port: 15671, protocol: TCP }]
    {{- if .Values.global.monitoring.enabled }}
    - from: {{- include "platform.fromMonitoring" . | nindent 8 }}
      ports: [{ port: 15692, protocol: TCP }]
    {{- end }}
    - from:
        - podSelector:
            matchLabels: {{- include "platform.selector" (list . "rabbitmq") | nindent 14 }}
      # These ports also let rabbitmqctl in one pod reach the other nodes.
      ports: &distribution
        - { port: 4369, protocol: TCP }
        - { port: 25672, protocol: TCP }
        - { port: 35672, endPort: 35682, protocol: TCP }
        - { port: 5671, protocol: TCP }
    {{- with .Values.global.networkPolicy.ingress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    {{- include "platform.toDns" . | nindent 4 }}
    - to:
        - podSelector:
            matchLabels: {{- include "platform.selector" (list . "rabbitmq") | nindent 14 }}
      ports: *distribution
    {{- with .Values.global.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- if gt (int .Values.rabbitmq.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rabbitmq
  labels: {{- include "platform.labels" (list . "rabbitmq") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "platform.selector" (list . "rabbitmq") | nindent 6 }}
{{- end }}
{{- if .Values.global.monitoring.enabled }}
---
{{ include "platform.serverMonitor" (list . "rabbitmq") }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rabbitmq
  labels: {{- include "platform.labels" (list . "rabbitmq") | nindent 4 }}
spec:
  serviceName: rabbitmq-nodes
  replicas: {{ .Values.rabbitmq.replicas }}
  # The pods start in parallel, so that after a total outage no pod waits for another to become ready. The nodes find each other by
  # themselves.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "platform.selector" (list . "rabbitmq") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "platform.selector" (list . "rabbitmq") | nindent 8 }}
        {{- include "platform.podLabels" . | nindent 8 }}
      annotations:
        checksum/cookie: {{ include "service.password" (list . "rabbitmq-admin" "cookie") | sha256sum }}
        checksum/config: {{ include "platform.rabbitmqFiles" (list . $nodes) | sha256sum }}
    spec:
      serviceAccountName: rabbitmq
      {{- include "platform.podSecurity" . | nindent 6 }}
      {{- include "service.scheduling" (list .Values.rabbitmq .Values.global list) | nindent 6 }}
      terminationGracePeriodSeconds: {{ gt $wanted 1 | ternary (add .Values.rabbitmq.quorumWaitSeconds 120) 120 }}
      topologySpreadConstraints: {{- include "platform.spread" (include "platform.selector" (list . "rabbitmq")) | nindent 8 }}
        {{- $own := dict "labelSelector" (dict "matchLabels" (include "platform.selector" (list . "rabbitmq") | fromYaml)) }}
        {{- include "service.spread" (list .Values.rabbitmq .Values.global $own) | nindent 8 }}
      containers:
        - name: rabbitmq
          image: {{ .Values.rabbitmq.image }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          command: [bash, /etc/tradewind/start.sh]
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - { name: RABBITMQ_CONF_ENV_FILE, value: /etc/tradewind/rabbitmq-env.conf }
            - { name: RABBITMQ_USE_LONGNAME, value: "true" }
            - { name: RABBITMQ_NODENAME, value: rabbit@$(POD_NAME).rabbitmq-nodes.{{ .Release.Namespace }}.svc.{{ .Values.global.clusterDomain }} }
            # Idle Erlang schedulers sleep instead of spinning.
            - { name: RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS, value: "+sbwt none +sbwtdcpu none +sbwtdio none{{ with .Values.rabbitmq.schedulers }} +S {{ . }}:{{ . }}{{ end }}" }
          ports:
            - { name: amqps, containerPort: 5671 }
            - { name: management, containerPort: 15671 }
            - { name: prometheus, containerPort: 15692 }
          {{- if gt (int .Values.rabbitmq.replicas) 1 }}
          lifecycle:
            preStop:
              exec: { command: [bash, -c, {{ include "platform.rabbitmqPreStop" . | quote }}] }
          # A new node has started only when it has joined the first node's cluster, which start.sh tells by removing a file.
          startupProbe:
            exec: { command: [bash, -c, "exec 3<>/dev/tcp/127.0.0.1/5671 && [ ! -e /var/lib/rabbitmq/joining ]"] }
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 200
          {{- else }}
          startupProbe: { tcpSocket: { port: amqps }, periodSeconds: 1, failureThreshold: 300 }
          {{- end }}
          readinessProbe: { tcpSocket: { port: amqps }, periodSeconds: 3, timeoutSeconds: 2 }
          {{- with .Values.rabbitmq.restartFrozenAfterSeconds }}
          # The probe requests a page that needs no login. A TCP probe would miss a frozen process, which still accepts connections.
          livenessProbe: { httpGet: { path: /, port: management, scheme: HTTPS }, periodSeconds: 15, timeoutSeconds: 10, failureThreshold: {{ div (add . 14) 15 }} }
          {{- end }}
          resources: {{- toYaml .Values.rabbitmq.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/rabbitmq }
            - { name: logs, mountPath: /var/log/rabbitmq }
            - { name: tmp, mountPath: /tmp }
            - { name: defaults, mountPath: /etc/rabbitmq/conf.d }
            - { name: config, mountPath: /etc/rabbitmq/rabbitmq.conf, subPath: rabbitmq.conf, readOnly: true }
            - { name: config, mountPath: /etc/rabbitmq/enabled_plugins, subPath: enabled_plugins, readOnly: true }
            - { name: tradewind, mountPath: /etc/tradewind, readOnly: true }
      volumes:
        - { name: logs, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - { name: defaults, emptyDir: {} }
        - name: config
          configMap: { name: rabbitmq }
        - name: tradewind
          projected:
            defaultMode: 0440
            sources:
              - configMap: { name: rabbitmq, items: [{ key: start.sh, path: start.sh }, { key: definitions.sh, path: definitions.sh }, { key: definitions.json, path: definitions.json }, { key: rabbitmq-env.conf, path: rabbitmq-env.conf }, { key: inetrc, path: inetrc }] }
              - secret: { name: rabbitmq-tls, items: [{ key: tls.crt, path: tls/tls.crt }, { key: tls.key, path: tls/tls.key }, { key: ca.crt, path: tls/ca.crt }] }
              - secret: { name: rabbitmq-admin, items: [{ key: cookie, path: cookie }, { key: password, path: admin.password }] }
              {{- include "platform.passwordSources" (list . "rabbitmq") | nindent 14 }}
  volumeClaimTemplates: {{- include "platform.claim" .Values.rabbitmq.storage | nindent 4 }}
{{- end }}
{{- end }}
