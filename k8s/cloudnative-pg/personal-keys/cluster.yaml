# The store of personal keys has its own cluster, so that base backups and archived WAL of the data cannot keep an erased key. Do not
# archive this cluster's WAL. k8s/values/sealed-names-cloudnative-pg.yaml points the shop at it: docs/build/personal-data.md.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: personal-keys, namespace: tradewind }
spec:
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:17
  primaryUpdateMethod: switchover
  affinity: { podAntiAffinityType: required, topologyKey: kubernetes.io/hostname }
  storage: { size: 2Gi }
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 512Mi }
  # CloudNativePG puts the owner's password into the Secret personal-keys-app.
  bootstrap: { initdb: { database: personal_keys, owner: personal_keys } }
  postgresql:
    # A key that a failover loses cannot be recovered from the log.
    synchronous: { method: any, number: 1, dataDurability: required, failoverQuorum: true }
    pg_hba:
      - hostssl personal_keys personal_keys,ledger all scram-sha-256
      - host all all all reject
  managed:
    # The ledger may read only the view with the ids of the keys.
    roles: [{ name: ledger, login: true, passwordSecret: { name: ledger-postgres-role } }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: personal-keys, namespace: tradewind }
spec:
  podSelector: { matchLabels: { cnpg.io/cluster: personal-keys } }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/part-of: tradewind }
            matchExpressions: [{ key: app.kubernetes.io/name, operator: In, values: [customers, ledger, console] }]
      ports: [{ port: 5432, protocol: TCP }]
    - from:
        - podSelector: { matchLabels: { cnpg.io/cluster: personal-keys } }
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: cnpg-system } }
      ports: [{ port: 5432, protocol: TCP }, { port: 8000, protocol: TCP }]
    - from: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }]
      ports: [{ port: 9187, protocol: TCP }]
