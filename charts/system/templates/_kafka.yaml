{{- define "platform.render.kafka" }}
{{- if .Values.kafka.enabled }}
{{- $cluster := .Values.global.kafka.cluster }}
{{- $kafka := .Values.kafka }}
{{- $authentication := .Values.global.kafka.authentication | default "scram-sha-512" }}
{{- if ne $authentication "scram-sha-512" }}{{ fail (printf "global.kafka.authentication is %s, but the chart's own Kafka takes only scram-sha-512: set kafka.enabled to false, and global.kafka.brokers to yours" $authentication) }}{{ end }}
{{- $running := dict }}
{{- if .Capabilities.APIVersions.Has "kafka.strimzi.io/v1" }}
{{- $running = lookup "kafka.strimzi.io/v1" "KafkaNodePool" .Release.Namespace "brokers" | default dict }}
{{- end }}
{{- $size := dig "spec" "replicas" 0 $running | int }}
{{- if gt $size (int $kafka.brokers) }}
{{- fail (printf "kafka.brokers is %d, but Kafka has %d brokers, and its controllers would lose their majority: set kafka.brokers to %d" (int $kafka.brokers) $size $size) }}
{{- end }}
{{- if gt (int $kafka.replication) (int $kafka.brokers) }}{{ fail "kafka.replication is more than kafka.brokers" }}{{ end }}
{{- if gt (int $kafka.minInSyncReplicas) (int $kafka.replication) }}{{ fail "kafka.minInSyncReplicas is more than kafka.replication: nothing could be written" }}{{ end }}
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: {{ $cluster }}
  labels: {{- include "platform.strimziLabels" (list . "kafka") | nindent 4 }}
  {{- include "platform.kafkaKeep" . | nindent 2 }}
spec:
  kafka:
    version: {{ $kafka.version }}
    listeners:
      - name: tls
        port: 9093
        type: internal
        tls: true
        authentication: { type: scram-sha-512 }
        {{- if include "platform.listsKafkaPeers" . }}
        networkPolicyPeers: {{- include "platform.users" (list . "kafka") | trim | nindent 10 }}
        {{- end }}
    authorization: { type: simple }
    {{- if $kafka.metrics }}
    metricsConfig: { type: strimziMetricsReporter }
    {{- end }}
    config:
      {{- $own := include "platform.kafkaConfig" $kafka }}
      {{- $own | nindent 6 }}
      {{- range $name, $value := $kafka.config }}
      {{- if hasKey (fromYaml $own) $name }}{{ fail (printf "kafka.config has %s, which the chart sets itself (for copies, see kafka.replication and kafka.minInSyncReplicas)" $name) }}{{ end }}
      {{- if not (kindIs "invalid" $value) }}
      {{ toJson $name }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
  entityOperator:
    topicOperator:
      resources: {{- toYaml $kafka.entityOperator.resources | nindent 8 }}
    userOperator:
      resources: {{- toYaml $kafka.entityOperator.resources | nindent 8 }}
    template:
      {{- with include "platform.strimziScheduling" . | trim }}
      pod: {{- . | nindent 8 }}
      {{- end }}
      topicOperatorContainer: {{- include "platform.strimziSecurity" . | nindent 8 }}
      userOperatorContainer: {{- include "platform.strimziSecurity" . | nindent 8 }}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: brokers
  labels:
    {{- include "platform.strimziLabels" (list . "kafka") | nindent 4 }}
    strimzi.io/cluster: {{ $cluster }}
  {{- include "platform.kafkaKeep" . | nindent 2 }}
    {{- if and $kafka.keep .Values.global.networkPolicy.enabled }}
    tradewind.dev/keeps-network-policy: "true"
    {{- end }}
spec:
  replicas: {{ $kafka.brokers }}
  roles: [controller, broker]
  resources: {{- toYaml $kafka.resources | nindent 4 }}
  jvmOptions: { "-Xms": {{ $kafka.heap }}, "-Xmx": {{ $kafka.heap }} }
  storage:
    type: jbod
    volumes:
      - id: 0
        type: persistent-claim
        size: {{ $kafka.storage.size }}
        {{- with $kafka.storage.className }}
        class: {{ . }}
        {{- end }}
        deleteClaim: false
        kraftMetadata: shared
  template:
    {{- if .Capabilities.APIVersions.Has "argoproj.io/v1alpha1" }}
    {{- /* Strimzi copies labels to its claims, so an Argo CD that tracks by label takes them for its own. */}}
    persistentVolumeClaim:
      metadata:
        annotations:
          argocd.argoproj.io/sync-options: Prune=false,Delete=false
          argocd.argoproj.io/compare-options: IgnoreExtraneous
    {{- end }}
    kafkaContainer: {{- include "platform.strimziSecurity" . | nindent 6 }}
    pod:
      metadata:
        labels: {{- include "platform.podLabels" . | nindent 10 }}
      {{- include "platform.strimziScheduling" . | nindent 6 }}
      {{- $pool := printf "strimzi.io/cluster: %s\nstrimzi.io/pool-name: brokers" $cluster }}
      topologySpreadConstraints: {{- include "platform.spread" $pool | nindent 8 }}
        {{- include "service.spread" (list $kafka .Values.global (dict "labelSelector" (dict "matchLabels" (fromYaml $pool)))) | nindent 8 }}
{{- include "platform.topicsAndUsers" . }}
{{- if .Values.global.networkPolicy.enabled }}
---
# These rules add to any NetworkPolicies that Strimzi's operator creates. They stay for as long as the brokers do.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kafka
  labels: {{- include "platform.labels" (list . "kafka") | nindent 4 }}
  {{- include "platform.kafkaKeepAccess" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: { strimzi.io/cluster: {{ $cluster }}, strimzi.io/name: {{ $cluster }}-kafka }
  policyTypes: [Ingress, Egress]
  ingress:
    - from: {{- include "platform.users" (list . "kafka") | trim | nindent 8 }}
      ports: [{ port: 9093, protocol: TCP }]
    - from:
        - podSelector: { matchLabels: { strimzi.io/cluster: {{ $cluster }} } }
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: {{ $kafka.operatorNamespace }} } }
      ports: [{ port: 9090, protocol: TCP }, { port: 9091, protocol: TCP }, { port: 8443, protocol: TCP }]
    {{- if and $kafka.metrics .Values.global.monitoring.enabled }}
    - from: {{- include "platform.fromMonitoring" . | nindent 8 }}
      ports: [{ port: 9404, protocol: TCP }]
    {{- end }}
    {{- with .Values.global.networkPolicy.ingress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    {{- include "platform.toDns" . | nindent 4 }}
    - to:
        - podSelector: { matchLabels: { strimzi.io/cluster: {{ $cluster }} } }
      ports: [{ port: 9090, protocol: TCP }, { port: 9091, protocol: TCP }]
    # Brokers read their certificates from the Kubernetes API. Its address differs between clusters, so this rule names only ports.
    - ports:
        {{- range .Values.global.networkPolicy.apiServerPorts | default (list 443 6443) }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
    {{- with .Values.global.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- else if dig "metadata" "annotations" "tradewind.dev/keeps-network-policy" "" $running }}
---
# Helm deletes no kept resource, not even in the upgrade that switches NetworkPolicies off. That upgrade therefore makes the policy
# select no pod, and the next upgrade deletes the policy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kafka
  labels: {{- include "platform.labels" (list . "kafka") | nindent 4 }}
spec:
  podSelector:
    matchLabels: { tradewind.dev/no-pod: "true" }
  policyTypes: [Ingress, Egress]
{{- end }}
{{- if and $kafka.metrics .Values.global.monitoring.enabled }}
{{- $labels := include "platform.labels" (list . "kafka") | replace "component: server" "component: metrics" }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $cluster }}-metrics
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  selector: { strimzi.io/cluster: {{ $cluster }}, strimzi.io/name: {{ $cluster }}-kafka }
  ports:
    - { name: prometheus, port: 9404 }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $cluster }}
  labels: {{- $labels | nindent 4 }}
    {{- with include "service.monitoringLabels" . }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "platform.selector" (list . "kafka") | replace "component: server" "component: metrics" | nindent 6 }}
  endpoints: [{ port: prometheus, path: /metrics, interval: 15s }]
{{- end }}
{{- end }}
{{- end }}
