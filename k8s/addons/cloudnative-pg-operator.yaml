# A patch of the Deployment cnpg-controller-manager. Only the operator promotes a standby, so a second pod stands by on another node.
spec:
  replicas: 2
  template:
    spec:
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector: { matchLabels: { app.kubernetes.io/name: cloudnative-pg } }
      containers:
        # The manifest's limit of 100m would slow each step of a failover.
        - name: manager
          resources: { limits: { cpu: "1" } }
