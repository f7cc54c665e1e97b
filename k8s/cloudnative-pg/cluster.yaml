# `make docs` renders this file from charts/platform, for a PostgreSQL that is applied apart from the release: k8s/README.md.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: database
  namespace: tradewind
spec:
  affinity:
    topologyKey: kubernetes.io/hostname
  bootstrap:
    initdb:
      dataChecksums: true
      database: tradewind_unused
      localeCType: en_US.utf8
      localeCollate: en_US.utf8
      owner: tradewind_unused
  imageName: ghcr.io/cloudnative-pg/postgresql:17.12-standard-trixie
  imagePullPolicy: IfNotPresent
  instances: 3
  postgresql:
    parameters:
      max_connections: "500"
      shared_buffers: 1GB
      wal_retrieve_retry_interval: 1s
    pg_hba:
      - hostssl samerole all all scram-sha-256
      - hostssl all ledger all scram-sha-256
      - host all all all reject
    synchronous:
      dataDurability: required
      failoverQuorum: true
      method: any
      number: 1
  primaryUpdateMethod: switchover
  probes:
    readiness:
      failureThreshold: 5
      periodSeconds: 2
  resources:
    limits:
      memory: 4Gi
    requests:
      cpu: "2"
      memory: 3Gi
  smartShutdownTimeout: 0
  stopDelay: 60
  storage:
    size: 100Gi
  switchoverDelay: 60
  topologySpreadConstraints:
    - labelSelector:
        matchLabels:
          cnpg.io/cluster: database
          cnpg.io/podRole: instance
      maxSkew: 1
      nodeTaintsPolicy: Honor
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: DoNotSchedule
    - labelSelector:
        matchLabels:
          cnpg.io/cluster: database
          cnpg.io/podRole: instance
      maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: customers
  namespace: tradewind
spec:
  cluster:
    name: database
  name: customers
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: customers-postgres-role
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: inventory
  namespace: tradewind
spec:
  cluster:
    name: database
  name: inventory
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: inventory-postgres-role
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: ledger
  namespace: tradewind
spec:
  cluster:
    name: database
  name: ledger
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: ledger-postgres-role
  inRoles:
    - pg_read_all_data
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: notifications
  namespace: tradewind
spec:
  cluster:
    name: database
  name: notifications
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: notifications-postgres-role
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: order-history
  namespace: tradewind
spec:
  cluster:
    name: database
  name: order_history
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: order-history-postgres-role
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: orders
  namespace: tradewind
spec:
  cluster:
    name: database
  name: orders
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: orders-postgres-role
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: payments
  namespace: tradewind
spec:
  cluster:
    name: database
  name: payments
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: payments-postgres-role
  inRoles:
    - provider
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: provider
  namespace: tradewind
spec:
  cluster:
    name: database
  name: provider
  databaseRoleReclaimPolicy: retain
