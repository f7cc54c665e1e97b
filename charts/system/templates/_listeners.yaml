{{- define "platform.render.listeners" }}
{{- range $name, $listener := .Values.listeners }}
{{- $given := list $ $name $listener }}
{{- include "platform.checkListener" $given }}
{{- if $.Values.kafka.enabled }}{{ include "platform.listenerUser" $given }}{{ end }}
{{- if $.Values.global.networkPolicy.enabled }}{{ include "platform.listenerPolicies" $given }}{{ end }}
{{- with $listener.port }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "platform.listenerLabels" (list $ $name) | nindent 4 }}
spec:
  selector: { app.kubernetes.io/name: {{ $name }} }
  ports: [{ name: http, port: {{ . }} }]
{{- end }}
{{- if $listener.image }}{{ include "platform.listenerPods" $given }}{{ end }}
{{- end }}
{{- end }}

{{/* A listener's KafkaUser. It is deleted when the listener is removed from the values, so that the listener cannot go on reading. */}}
{{- define "platform.listenerUser" }}
{{- $scope := index . 0 }}
{{- $name := index . 1 }}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: {{ $name }}
  labels:
    {{- include "platform.listenerLabels" . | nindent 4 }}
    strimzi.io/cluster: {{ $scope.Values.global.kafka.cluster }}
spec:
  authentication:
    type: scram-sha-512
    password: { valueFrom: { secretKeyRef: { name: {{ $name }}-listener, key: KAFKA_PASSWORD } } }
  authorization:
    type: simple
    acls:
      {{- range (index . 2).topics }}
      - { resource: { type: topic, name: {{ . }}, patternType: literal }, operations: [Read, Describe] }
      {{- end }}
      - { resource: { type: group, name: {{ $name }}, patternType: literal }, operations: [Read, Describe] }
      - { resource: { type: group, name: {{ $name }}., patternType: prefix }, operations: [Read, Describe] }
{{- end }}

{{- define "platform.listenerPolicies" }}
{{- $scope := index . 0 }}
{{- $name := index . 1 }}
{{- $listener := index . 2 }}
{{- $everywhere := $scope.Values.global.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "platform.listenerLabels" . | nindent 4 }}
spec:
  podSelector: { matchLabels: { app.kubernetes.io/name: {{ $name }} } }
  policyTypes: [Ingress, Egress]
  {{- $ingress := concat ($listener.ingress | default list) $everywhere.ingress }}
  {{- if $listener.route }}
  {{- $ingress = prepend $ingress (dict "from" (list (include "service.peer" "gateway" | fromYaml)) "ports" (list (dict "port" $listener.port "protocol" "TCP"))) }}
  {{- end }}
  {{- with $ingress }}
  ingress: {{- toYaml . | nindent 4 }}
  {{- end }}
  egress:
    {{- include "service.toDns" $scope | nindent 4 }}
    {{- include "service.toKafka" $scope | nindent 4 }}
    {{- with concat ($listener.egress | default list) $everywhere.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- if $listener.route }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-from-gateway
  labels: {{- include "platform.listenerLabels" . | nindent 4 }}
spec:
  podSelector: { matchLabels: { app.kubernetes.io/name: gateway } }
  policyTypes: [Egress]
  egress:
    - to: [{ {{- include "service.peer" $name -}} }]
      ports: [{ port: {{ $listener.port }}, protocol: TCP }]
{{- end }}
{{- end }}

{{- define "platform.listenerPods" }}
{{- $scope := index . 0 }}
{{- $name := index . 1 }}
{{- $listener := index . 2 }}
{{- $selector := include "platform.selector" . | replace "component: server" "component: listener" }}
{{- $ca := include "service.kafkaCa" $scope }}
{{- with $listener.storage }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-data
  labels: {{- include "platform.listenerLabels" $ | nindent 4 }}
  annotations:
    # The volume is kept, because the consumer group's offsets outlive the release and must match this data.
    {{- include "service.keep" . | nindent 4 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with .className }}
  storageClassName: {{ . }}
  {{- end }}
  resources: { requests: { storage: {{ .size }} } }
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "platform.listenerLabels" . | nindent 4 }}
spec:
  replicas: {{ hasKey $listener "replicas" | ternary $listener.replicas 1 }}
  revisionHistoryLimit: 3
  {{- if $listener.storage }}
  strategy: { type: Recreate }
  {{- end }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $selector | nindent 8 }}
        {{- include "platform.podLabels" $scope | nindent 8 }}
      annotations:
        checksum/secret: {{ omit (include "platform.listenerSecret" . | fromJson) "KAFKA_CA" ($scope.Values.kafka.enabled | ternary "" "KAFKA_PASSWORD") | toJson | sha256sum }}
    spec:
      {{- include "platform.podSecurity" $scope | replace ": 999" ": 1000" | nindent 6 }}
      {{- include "service.scheduling" (list $listener $scope.Values.global list) | nindent 6 }}
      containers:
        - name: {{ $name }}
          image: {{ $listener.image | quote }}
          imagePullPolicy: {{ $scope.Values.global.image.pullPolicy }}
          {{- with pick $listener "command" "args" }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
          envFrom: [{ secretRef: { name: {{ $name }}-listener } }]
          env:
            {{- if $scope.Values.kafka.enabled }}
            # Strimzi writes this Secret once Kafka knows the user, so the container does not start before.
            - { name: KAFKA_PASSWORD, valueFrom: { secretKeyRef: { name: {{ $name }}, key: password } } }
            {{- end }}
            {{- with $listener.port }}
            - { name: PORT, value: {{ . | quote }} }
            {{- end }}
            {{- if $listener.storage }}
            - { name: DATA_DIR, value: /data }
            {{- end }}
            {{- with $listener.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with $listener.port }}
          ports: [{ name: http, containerPort: {{ . }} }]
          readinessProbe: { tcpSocket: { port: http }, periodSeconds: 3, timeoutSeconds: 2 }
          {{- end }}
          resources: {{- $listener.resources | default (dict "requests" (dict "cpu" "50m" "memory" "96Mi") "limits" (dict "memory" "256Mi")) | toYaml | nindent 12 }}
          {{- include "service.containerSecurity" $scope | nindent 10 }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- if $ca }}
            - { name: ca, mountPath: /etc/tradewind/ca, readOnly: true }
            {{- end }}
            {{- if $listener.storage }}
            - { name: data, mountPath: /data }
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- with $ca }}
        - { name: ca, secret: { secretName: {{ . }}, items: [{ key: ca.crt, path: kafka.crt }] } }
        {{- end }}
        {{- if $listener.storage }}
        - { name: data, persistentVolumeClaim: { claimName: {{ $name }}-data } }
        {{- end }}
{{- end }}
