# PostgreSQL for the shop, run by CloudNativePG: a primary and two standbys. A commit is acknowledged once one standby has it.
# k8s/values/cloudnative-pg.yaml points the services at this cluster. docs/operate/backups.md has the steps, also for a system of your own.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: database, namespace: tradewind }
spec:
  # With only two instances, no write would be acknowledged while either is down.
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:17
  primaryUpdateMethod: switchover
  affinity: { podAntiAffinityType: required, topologyKey: kubernetes.io/hostname }
  storage: { size: 100Gi }
  resources:
    requests: { cpu: "2", memory: 3Gi }
    limits: { memory: 4Gi }
  postgresql:
    # `failoverQuorum` promotes a standby only if it certainly has every acknowledged commit.
    synchronous: { method: any, number: 1, dataDurability: required, failoverQuorum: true }
    parameters: { shared_buffers: 1GB, max_connections: "500" }
    # Each role may connect only to its own databases, and only with TLS. The role `ledger` may connect to all databases.
    pg_hba:
      - hostssl sameuser all all scram-sha-256
      - hostssl provider payments all scram-sha-256
      - hostssl all ledger all scram-sha-256
      - host all all all reject
  managed:
    # The chart makes these Secrets, with the passwords that the services use.
    roles:
      - { name: customers, login: true, passwordSecret: { name: customers-postgres-role } }
      - { name: inventory, login: true, passwordSecret: { name: inventory-postgres-role } }
      - { name: notifications, login: true, passwordSecret: { name: notifications-postgres-role } }
      - { name: order_history, login: true, passwordSecret: { name: order-history-postgres-role } }
      - { name: orders, login: true, passwordSecret: { name: orders-postgres-role } }
      - { name: payments, login: true, passwordSecret: { name: payments-postgres-role } }
      - { name: ledger, login: true, passwordSecret: { name: ledger-postgres-role }, inRoles: [pg_read_all_data] }
