# Values of charts/platform for the PostgreSQL of k8s/cloudnative-pg, in the place of the chart's one pod.
postgres: { enabled: false }
global:
  postgres:
    # CloudNativePG keeps this Service on the primary.
    host: database-rw
    caSecret: database-ca
    roleSecrets: true
    peers: [{ podSelector: { matchLabels: { cnpg.io/cluster: database } } }]
