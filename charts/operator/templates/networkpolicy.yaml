{{- if .Values.global.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Values.name }}
  labels: {{- include "operator.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "operator.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # A standby pod that is asked to explain a decision forwards the question to the leader.
    - from:
        - podSelector:
            matchLabels: {{- include "operator.selector" . | nindent 14 }}
      ports: [{ port: 9090, protocol: TCP }]
    {{- if and .Values.monitor.enabled .Values.global.monitoring.enabled }}
    - from:
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: {{ .Values.global.monitoring.namespace }} } }
          podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } }
      ports: [{ port: 9090, protocol: TCP }]
    {{- end }}
    {{- with concat ((.Values.network).ingress | default list) (.Values.global.networkPolicy.ingress | default list) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    - ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
      {{- with (.Values.global.dns).peers }}
      to: {{- toYaml . | nindent 8 }}
      {{- end }}
    # The API server's address differs between clusters, so this rule names only ports.
    - ports:
        {{- range .Values.global.networkPolicy.apiServerPorts | default (list 443 6443) }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
    # The operator probes the health and reads the load of pods in its namespace.
    - to: [{ podSelector: {} }]
    - ports:
        {{- range (include "operator.kafka" . | fromJson).brokers | splitList "," }}
        - { port: {{ . | splitList ":" | last }}, protocol: TCP }
        {{- end }}
        {{- with (include "operator.kafkaLogin" . | fromJson).oauth.tokenUrl }}
        - { port: {{ regexFind ":[0-9]+$" (urlParse .).host | trimPrefix ":" | default (hasPrefix "http:" . | ternary "80" "443") }}, protocol: TCP }
        {{- end }}
    {{- if .Values.rabbitmq.secret }}
    - ports:
        {{- range append .Values.rabbitmq.ports (.Values.global.rabbitmq).port | compact | toStrings | uniq }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
    {{- end }}
    {{- with include "operator.prometheus" . }}
    {{- $url := urlParse . }}
    - ports: [{ port: {{ regexFind "[0-9]+$" (regexFind ":[0-9]+$" $url.host) | default (eq $url.scheme "https" | ternary 443 80) }}, protocol: TCP }]
    {{- end }}
    {{- with concat ((.Values.network).egress | default list) (.Values.global.networkPolicy.egress | default list) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
