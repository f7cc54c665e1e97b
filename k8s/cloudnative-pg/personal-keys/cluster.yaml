# `make docs` renders this file from charts/platform, for a PostgreSQL that is applied apart from the release: k8s/README.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: personal-keys-instances
  namespace: tradewind
spec:
  podSelector:
    matchExpressions:
      - key: cnpg.io/cluster
        operator: In
        values:
          - personal-keys
          - scratch-personal-keys
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              cnpg.io/cluster: personal-keys
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: cnpg-system
      ports:
        - port: 5432
          protocol: TCP
        - port: 8000
          protocol: TCP
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - port: 9187
          protocol: TCP
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    - to:
        - podSelector:
            matchLabels:
              cnpg.io/cluster: personal-keys
      ports:
        - port: 5432
          protocol: TCP
        - port: 8000
          protocol: TCP
    - ports:
        - port: 443
          protocol: TCP
        - port: 6443
          protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: personal-keys-for-tradewind
  namespace: tradewind
spec:
  podSelector:
    matchLabels:
      cnpg.io/cluster: personal-keys
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: console
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: customers
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: ledger
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: operator
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: recover
      ports:
        - port: 5432
          protocol: TCP
---
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: personal-keys
  namespace: tradewind
spec:
  affinity:
    topologyKey: kubernetes.io/hostname
  bootstrap:
    initdb:
      dataChecksums: true
      database: personal_keys
      localeCType: en_US.utf8
      localeCollate: en_US.utf8
      owner: personal_keys
  imageName: ghcr.io/cloudnative-pg/postgresql:17.12-standard-trixie
  imagePullPolicy: IfNotPresent
  instances: 3
  postgresql:
    parameters:
      max_connections: "500"
      shared_buffers: 64MB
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
      memory: 768Mi
    requests:
      cpu: 100m
      memory: 256Mi
  smartShutdownTimeout: 0
  stopDelay: 60
  storage:
    size: 2Gi
  switchoverDelay: 60
  topologySpreadConstraints:
    - labelSelector:
        matchLabels:
          cnpg.io/cluster: personal-keys
          cnpg.io/podRole: instance
      maxSkew: 1
      nodeTaintsPolicy: Honor
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: DoNotSchedule
    - labelSelector:
        matchLabels:
          cnpg.io/cluster: personal-keys
          cnpg.io/podRole: instance
      maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: personal-keys.personal-keys
  namespace: tradewind
spec:
  cluster:
    name: personal-keys
  name: personal_keys
  owner: personal_keys
  databaseReclaimPolicy: retain
  permissions:
    connect:
      - name: ledger
        type: grant
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: personal-keys.customers
  namespace: tradewind
spec:
  cluster:
    name: personal-keys
  name: customers
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: customers-postgres-role
  inRoles:
    - personal_keys
---
apiVersion: postgresql.cnpg.io/v1
kind: DatabaseRole
metadata:
  name: personal-keys.ledger
  namespace: tradewind
spec:
  cluster:
    name: personal-keys
  name: ledger
  databaseRoleReclaimPolicy: retain
  login: true
  passwordSecret:
    name: ledger-postgres-role
