# -- Programs in any language that read the log, by name. Each has `topics`, and may have `image`, `port`, `storage`, `route` and more (docs/reference/kubernetes.md).
listeners: {}

# -- Defaults for all services: see charts/service.
# @default -- the servers of this chart
global:
  secrets: { existing: [], mountInServers: true }
  image: { registry: "", tag: dev, pullPolicy: IfNotPresent, pullSecrets: [] }
  postgres: { cloudNativePG: false, ownClusters: [], next: {}, host: postgres, port: 5432, caSecret: servers-ca, roleSecrets: false, peers: [] }
  rabbitmq: { host: rabbitmq, port: 5671, vhost: tradewind, caSecret: servers-ca, peers: [] }
  kafka: { cluster: kafka, brokers: "", client: "", caSecret: "", authentication: scram-sha-512, certificateName: tls, peers: [] }
  monitoring: { enabled: true, namespace: monitoring, labels: {} }
  networkPolicy: { enabled: true, ingress: [], egress: [], apiServerPorts: [443, 6443] }
  traces: { enabled: false, endpoint: "", peers: [] }
  dns: { peers: [] }
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  topologySpreadConstraints: []
  env: []
  envFrom: []
  volumes: []
  volumeMounts: []
  sidecars: []
  commonLabels: {}
  assignedUser: false
  clusterDomain: cluster.local
  authorityDays: 3650
