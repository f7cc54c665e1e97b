# Values of charts/platform that replace the chart's single PostgreSQL pod with the cluster of k8s/cloudnative-pg.
postgres: { enabled: false }
global:
  postgres:
    # CloudNativePG keeps this Service on the primary.
    host: database-rw
    caSecret: database-ca
    roleSecrets: true
    peers: [{ podSelector: { matchLabels: { cnpg.io/cluster: database } } }]
