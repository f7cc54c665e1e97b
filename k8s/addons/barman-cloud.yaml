# A patch of the Deployment barman-cloud. CloudNativePG's operator fails over only while this plugin answers.
# So its pod prefers a node without databases, and is replaced as soon as its node counts as lost.
spec:
  template:
    spec:
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference: { matchExpressions: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }] }
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                namespaceSelector: {}
                labelSelector: { matchLabels: { cnpg.io/podRole: instance } }
      tolerations:
        - { key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 0 }
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 0 }
      containers:
        - name: barman-cloud
          readinessProbe: { initialDelaySeconds: 0, periodSeconds: 2 }
