# Written by `tradewind generate` (50a7b940). Put your changes into a file of values.

# -- The only entry for clients. It also serves the console, which hands an operator's token to whoever may forward a port: set `settings.CONSOLE_URL` to "" in production. This and the following services take the values of charts/service.
# @default -- its dependencies
gateway:
  asks: [orders, customers, inventory, payments, notifications, order-history]
  balances: true
  reaches: [console]
  callers: [console, operator]
  findsRoutes: true
  settings:
    TOKENS_JWKS_URL: http://console:8080/.well-known/jwks.json
    TOKENS_ISSUER: tradewind-local
    OPERATIONS_JWKS_URL: http://console:8080/.well-known/jwks.json
    CONSOLE_URL: http://console:8080

# -- Takes orders, and runs the saga of each.
# @default -- its dependencies
orders:
  databases: { DATABASE_URL: orders }
  migration: { enabled: true }
  kafka: true
  rabbitmq: true
  asks: [inventory]
  balances: true
  callers: [gateway, order-history]
  resources: { requests: { cpu: 150m } }

# -- Customers and their credit.
# @default -- its dependencies
customers:
  databases: { DATABASE_URL: customers, PERSONAL_KEYS_URL: personal_keys }
  migration: { enabled: true }
  kafka: true
  rabbitmq: true
  callers: [gateway]

# -- Products and their stock.
# @default -- its dependencies
inventory:
  databases: { DATABASE_URL: inventory }
  migration: { enabled: true }
  kafka: true
  rabbitmq: true
  callers: [gateway, orders]

# -- Charges an order once, and refunds it once.
# @default -- its dependencies
payments:
  databases: { DATABASE_URL: payments, PROVIDER_DATABASE_URL: provider }
  migration: { enabled: true }
  kafka: true
  rabbitmq: true
  callers: [gateway]

# -- Tells customers what became of their orders.
# @default -- its dependencies
notifications:
  databases: { DATABASE_URL: notifications }
  migration: { enabled: true }
  kafka: true
  rabbitmq: true
  callers: [gateway]

# -- The read model of orders, which serves the status and history of each.
# @default -- its dependencies
order-history:
  databases: { DATABASE_URL: order_history }
  migration: { enabled: true }
  kafka: true
  asks: [orders]
  balances: true
  callers: [gateway]

# -- Issues tokens and shows the console; reads from all servers as the read-only user `ledger`.
# @default -- its dependencies
console:
  image: { repository: tradewind/platform }
  args: [platform/kubernetes/console/main.ts]
  users: { postgres: ledger, kafka: ledger, rabbitmq: ledger }
  databases:
    CUSTOMERS_DATABASE_URL: customers
    INVENTORY_DATABASE_URL: inventory
    PAYMENTS_DATABASE_URL: payments
    PROVIDER_DATABASE_URL: provider
    NOTIFICATIONS_DATABASE_URL: notifications
    ORDER_HISTORY_DATABASE_URL: order_history
    ORDERS_DATABASE_URL: orders
    PERSONAL_KEYS_URL: personal_keys
  kafka: true
  rabbitmq: true
  scratch: true
  network:
    egress:
      - to: [{ podSelector: { matchLabels: { app.kubernetes.io/name: rabbitmq } } }]
        ports: [{ port: 15671, protocol: TCP }]
  asks: [gateway]
  files: { identity.pem: { secret: identity, key: private.pem } }
  callers: [gateway]
  showsTraces: true
  checksLedger: true
  settings:
    IDENTITY_KEY_FILE: /etc/tradewind/identity.pem
    TOKENS_ISSUER: tradewind-local
    RABBITMQ_MANAGEMENT_URL: https://rabbitmq:15671

# -- Checks the ledger from the stores of all services: the command line's `ledger check`, or `kubectl create job --from=cronjob/ledger …`.
# @default -- its dependencies
ledger:
  image: { repository: tradewind/platform }
  workload: CronJob
  args: [platform/cli/main.ts, ledger, check]
  scheduledArgs: [--allow-in-flight]
  test: { enabled: true, args: [ --allow-in-flight ] }
  checksLedger: true
  databases:
    CUSTOMERS_DATABASE_URL: customers
    INVENTORY_DATABASE_URL: inventory
    PAYMENTS_DATABASE_URL: payments
    PROVIDER_DATABASE_URL: provider
    NOTIFICATIONS_DATABASE_URL: notifications
    ORDER_HISTORY_DATABASE_URL: order_history
    ORDERS_DATABASE_URL: orders
    PERSONAL_KEYS_URL: personal_keys
  kafka: true
  rabbitmq: true
  scratch: true
  network:
    egress:
      - to: [{ podSelector: { matchLabels: { app.kubernetes.io/name: rabbitmq } } }]
        ports: [{ port: 15671, protocol: TCP }]
  settings: { TOPOLOGY: environment, RABBITMQ_MANAGEMENT_URL: https://rabbitmq:15671 }

# -- Runs the commands that need the brokers: dead letters, events, status.
# @default -- its dependencies
operator:
  image: { repository: tradewind/platform }
  workload: CronJob
  args: [platform/cli/main.ts, status]
  test: { enabled: true }
  users: { postgres: ledger }
  databases:
    CUSTOMERS_DATABASE_URL: customers
    INVENTORY_DATABASE_URL: inventory
    PAYMENTS_DATABASE_URL: payments
    PROVIDER_DATABASE_URL: provider
    NOTIFICATIONS_DATABASE_URL: notifications
    ORDER_HISTORY_DATABASE_URL: order_history
    ORDERS_DATABASE_URL: orders
    PERSONAL_KEYS_URL: personal_keys
  kafka: true
  rabbitmq: true
  scratch: true
  network:
    egress:
      - to: [{ podSelector: { matchLabels: { app.kubernetes.io/name: rabbitmq } } }]
        ports: [{ port: 15671, protocol: TCP }]
  asks: [gateway]
  files: { identity.pem: { secret: identity, key: private.pem } }
  settings:
    IDENTITY_KEY_FILE: /etc/tradewind/identity.pem
    TOKENS_ISSUER: tradewind-local
    RABBITMQ_MANAGEMENT_URL: https://rabbitmq:15671
    TOPOLOGY: environment

# -- Runs `tradewind recover`. It alone may write every topic of this release, and its `secrets` give it the users of its services on PostgreSQL and RabbitMQ.
# @default -- its dependencies
recover:
  image: { repository: tradewind/platform }
  workload: CronJob
  args: [platform/cli/main.ts, recover, --dry-run]
  users: { postgres: ledger, rabbitmq: ledger }
  borrowsCredentials: true
  databases:
    CUSTOMERS_DATABASE_URL: customers
    INVENTORY_DATABASE_URL: inventory
    PAYMENTS_DATABASE_URL: payments
    PROVIDER_DATABASE_URL: provider
    NOTIFICATIONS_DATABASE_URL: notifications
    ORDER_HISTORY_DATABASE_URL: order_history
    ORDERS_DATABASE_URL: orders
    PERSONAL_KEYS_URL: personal_keys
  kafka: true
  rabbitmq: true
  secrets:
    CUSTOMERS_DATABASE_URL: { secret: customers-credentials, key: DATABASE_URL }
    CUSTOMERS_RABBITMQ_URL: { secret: customers-credentials, key: RABBITMQ_URL }
    INVENTORY_DATABASE_URL: { secret: inventory-credentials, key: DATABASE_URL }
    INVENTORY_RABBITMQ_URL: { secret: inventory-credentials, key: RABBITMQ_URL }
    PAYMENTS_DATABASE_URL: { secret: payments-credentials, key: DATABASE_URL }
    PROVIDER_DATABASE_URL: { secret: payments-credentials, key: PROVIDER_DATABASE_URL }
    PAYMENTS_RABBITMQ_URL: { secret: payments-credentials, key: RABBITMQ_URL }
    NOTIFICATIONS_DATABASE_URL: { secret: notifications-credentials, key: DATABASE_URL }
    NOTIFICATIONS_RABBITMQ_URL: { secret: notifications-credentials, key: RABBITMQ_URL }
    ORDER_HISTORY_DATABASE_URL: { secret: order-history-credentials, key: DATABASE_URL }
    ORDERS_DATABASE_URL: { secret: orders-credentials, key: DATABASE_URL }
    ORDERS_RABBITMQ_URL: { secret: orders-credentials, key: RABBITMQ_URL }
    PERSONAL_KEYS_URL: { secret: customers-credentials, key: PERSONAL_KEYS_URL }
  settings: { TOPOLOGY: environment, RABBITMQ_MANAGEMENT_URL: https://rabbitmq:15671 }
  resources: { limits: { memory: 1Gi } }

runAs:
  # -- Whether each service has pods of its own, with the gateway, the console and the servers.
  services: true
  # -- Whether one Deployment runs the whole system on a database of yours. values-one-database.yaml has the values for it.
  oneDatabase: false

# -- Runs `tradewind serve`, if `runAs.oneDatabase` is set. It takes the values of charts/service.
# @default -- its program and Secret
oneDatabase:
  name: serve
  replicas: 2
  spread: ScheduleAnyway
  args: [platform/cli/main.ts, serve, services/shop/system.ts]
  image: { repository: tradewind/platform }
  settings: { TOPOLOGY: database }
  secrets:
    DATABASE_URL: { secret: database, key: DATABASE_URL }
    DATABASE_DIRECT_URL: { secret: database, key: DATABASE_DIRECT_URL, optional: true }
    PERSONAL_KEYS_URL: { secret: database, key: PERSONAL_KEYS_URL, optional: true }
  serveDatabases: { DATABASE_URL: serve, PERSONAL_KEYS_URL: personal_keys }
  network: { egress: [ { ports: [ { port: 5432, protocol: TCP } ] } ] }
  scratch: true
  resources: { requests: { cpu: 250m, memory: 256Mi }, limits: { memory: 1Gi } }

# -- Runs `tradewind ledger check` on that database, on demand or on a `schedule`.
# @default -- its program and Secret
oneDatabaseLedger:
  name: serve-ledger
  workload: CronJob
  args: [platform/cli/main.ts, ledger, check]
  scheduledArgs: [--allow-in-flight]
  test: { enabled: true, args: [ --allow-in-flight ] }
  image: { repository: tradewind/platform }
  settings: { TOPOLOGY: database }
  secrets:
    DATABASE_URL: { secret: database, key: DATABASE_URL }
    DATABASE_DIRECT_URL: { secret: database, key: DATABASE_DIRECT_URL, optional: true }
    PERSONAL_KEYS_URL: { secret: database, key: PERSONAL_KEYS_URL, optional: true }
  serveDatabases: { DATABASE_URL: serve, PERSONAL_KEYS_URL: personal_keys }
  network: { egress: [ { ports: [ { port: 5432, protocol: TCP } ] } ] }
  scratch: true
  resources: { requests: { cpu: 250m, memory: 256Mi }, limits: { memory: 1Gi } }

resilience:
  # -- Whether an operator manages services: it scales them and replaces pods that do not answer (docs/operate/operator.md).
  enabled: false
  # -- Whether each service with signals gets `damping: {}`, unless it has its own: the operator then learns from changes of size that did no good.
  damping: false
  # -- The managed services, by name. Each has the `spec` of a ResilientService without `deployment`; a service with signals needs the value `replicas: null`.
  services: {}

# -- The operator's own pods: values of charts/operator.
# @default -- the user `ledger` on Kafka and RabbitMQ
tradewind-operator:
  kafka: { username: ledger }
  rabbitmq: { secret: ledger-credentials }

postgres:
  # -- Whether the chart runs PostgreSQL. If not, `global.postgres` names a server of yours, and `SERVICE.credentials.postgres` the Secrets to connect with.
  enabled: true
  # -- The official Debian image, or one with the same programs and user (999).
  image: postgres:17
  # -- Storage; without a class, the cluster's default.
  storage: { size: 2Gi, className: "" }
  # -- Resources of the server, which uses about 230 MB while the services are idle.
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 768Mi }
  # -- The part of the memory that is used for shared buffers.
  sharedBuffers: 96MB
  # -- Maximum number of connections; each pod of a service opens up to a dozen.
  maxConnections: 250
  # -- Whether an exporter in the server's pod exposes PostgreSQL's own metrics, and Prometheus scrapes them. The dashboards need none of them.
  metrics: false
  # -- Image of that exporter.
  exporterImage: prometheuscommunity/postgres-exporter:v0.17.1
  # -- Labels of the nodes that the pod may run on. This, `tolerations`, `affinity` and `priorityClassName` are those of `global` by default.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  # These values count if `global.postgres.cloudNativePG` is set (docs/operate/postgresql.md).
  cloudNativePG:
    # -- One of CloudNativePG's images, with the locale en_US.utf8.
    image: ghcr.io/cloudnative-pg/postgresql:17.12-standard-trixie
    # -- Namespace of CloudNativePG's operator, which reaches the instances.
    operatorNamespace: cnpg-system
    # -- Fields that are merged over the `spec` of each Cluster of this release, such as `{ instances: 5 }`.
    spec: {}
    # -- Such fields for one Cluster, by its name: `database`, `database-NAME` or `personal-keys`.
    clusters: {}
  backups:
    # -- Where the clusters of this release archive their WAL and their daily base backups: `s3://…`, `gs://…`, or the URL of an Azure container.
    bucket: ""
    # -- Accepts a PostgreSQL without a bucket. A release whose images come from a registry needs this or `bucket`.
    none: false
    # -- The folder in the bucket; default: the namespace. No two installations may share one.
    folder: ""
    # -- URL of an S3 server other than Amazon's.
    endpoint: ""
    # -- Secret with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`, `credentials.json`, or `AZURE_STORAGE_CONNECTION_STRING`. Without one, the pods' own identity is used.
    secret: ""
    # -- The hour of the daily base backup, in UTC.
    hour: 2
    # -- How many days a restore can go back. With one day added, it must be less than the system's `retention`.
    keepDays: 14
    keys:
      # -- Another bucket for the personal keys; default: their own folder in `bucket`.
      bucket: ""
      # -- Days after an erasure within which all earlier backups of the personal keys are deleted.
      erasedWithinDays: 7
    # -- The generation of each cluster's backups, by its name; default: 1. A cluster that does not exist is restored from the generation before (docs/operate/backups.md).
    generations: {}
    # -- The base backup from which the next generation starts, by folder, such as `{ database.1: 20300131T020000 }`; default: the last one, even if it failed in its last upload.
    baseBackups: {}
    # -- Fields that are merged over the `configuration` of each ObjectStore, such as `endpointCA`.
    configuration: {}
    # -- The `instanceSidecarConfiguration` of each ObjectStore.
    sidecar: { resources: { requests: { cpu: 50m, memory: 128Mi } } }
    # -- Further rules of the instances' NetworkPolicy, such as one for a proxy. Without `secret`, the identity agents of EKS and GKE are open already.
    egress: []

rabbitmq:
  # -- Whether the chart runs RabbitMQ. If not, `global.rabbitmq` names a server of yours, and `SERVICE.credentials.rabbitmq` the Secrets to connect with.
  enabled: true
  # -- The official image, or one that takes the same variables.
  image: rabbitmq:4.4-management
  # -- Number of nodes, one or three. Three form one cluster, with every queue replicated on each of them.
  replicas: 1
  # -- Storage; without a class, the cluster's default.
  storage: { size: 1Gi, className: "" }
  # -- Resources of each node.
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 640Mi }
  # -- Memory above which RabbitMQ blocks publishers.
  memoryHighWatermark: 384MiB
  # -- Erlang schedulers in each pod; each uses one core at most. 0: one for each core. Fewer cost less at a low load.
  schedulers: 0
  # -- How long one of three nodes that is told to stop waits until every queue keeps its quorum without it. RabbitMQ's own operator waits a week too.
  quorumWaitSeconds: 604800
  # -- If set, a node that answers nothing for this long is restarted. RabbitMQ's makers advise against it, since that also kills a node that is only short of CPU.
  restartFrozenAfterSeconds: 0
  # -- Labels of the nodes that the pods may run on. This, `tolerations`, `affinity`, `priorityClassName` and `topologySpreadConstraints` are those of
  # `global` by default.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  topologySpreadConstraints: []

kafka:
  # -- Whether the chart creates a Kafka cluster, which needs Strimzi's operator. If not, `global.kafka` names a cluster of yours with topics and users, and
  # `SERVICE.credentials.kafka` the Secrets to connect with.
  enabled: true
  # -- Version of Kafka; Strimzi's operator must support it.
  version: 4.3.1
  # -- Number of nodes, one or three; each is broker and controller. Fewer than run are refused.
  brokers: 1
  # -- Storage; without a class, the cluster's default.
  storage: { size: 2Gi, className: "" }
  # -- Resources of each broker.
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 768Mi }
  # -- Java heap of each broker.
  heap: 320m
  # -- Further settings of the brokers, such as `{ num.io.threads: 4 }`. Those that the chart sets itself are refused (for replication, use `replication` and `minInSyncReplicas`), and Strimzi configures the listeners. `null` removes a setting.
  config: {}
  # -- Labels of the nodes that the pods may run on. This, `tolerations`, `affinity`, `priorityClassName` and `topologySpreadConstraints` are those of
  # `global` by default.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  topologySpreadConstraints: []
  entityOperator:
    # -- Resources of each of the entity operator's two containers, which manage topics and users. Both run Java: without a CPU request they take minutes to start.
    resources:
      requests: { cpu: 100m, memory: 224Mi }
      limits: { memory: 384Mi }
  # -- Partitions of each topic, which limit how many pods of one service can share its reading (docs/operate/scaling.md). Existing topics keep their number
  # until `tradewind recover --partitions` raises it.
  partitions: 4
  # -- Replication factor of each topic. Existing topics keep theirs: choose it before the first installation.
  replication: 1
  # -- Replicas that must have a record before it counts as written.
  minInSyncReplicas: 1
  # -- Namespace of Strimzi's operator, which reaches the brokers.
  operatorNamespace: strimzi
  # -- Whether Kafka, its NetworkPolicy, its topics and its users with their passwords stay when the release is uninstalled, as the volumes of the other servers do.
  keep: true
  # -- Whether Kafka's listener lists the clients that may reach it also without `global.image.registry`. With a registry it always does. Otherwise Strimzi's operator
  # opens it to every pod in the cluster, unless it is told to make no policies (its `generateNetworkPolicy: false`), as `tradewind cluster up` does.
  networkPolicyPeers: false
  # -- Whether brokers have metrics of their own, by Strimzi's reporter, and Prometheus scrapes them. The dashboards need none of them.
  metrics: false

# The collector runs if `global.traces.enabled` is set without an endpoint of yours. Services then send their traces to it, and it forwards a sample to the
# console.
collector:
  # -- The collector's contrib distribution, or another with the same components.
  image: otel/opentelemetry-collector-contrib:0.155.0
  # -- Share of the traces that are kept, in percent. Always kept are traces with an error, slow ones, and those that a client asked for, as the console does
  # for each request that is made there.
  sharePercent: 5
  # -- A trace that takes longer than this counts as slow.
  slowMs: 2000
  # -- How long after a trace's first span the collector decides whether to keep it. Until then the trace waits in memory, and the console does not have it.
  decisionSeconds: 10
  # -- Further destinations, as exporters of the collector: `otlp_http/tempo: { endpoint: http://tempo.monitoring:4318 }`. Allow connections to them in
  # `network.egress`.
  exporters: {}
  # -- Environment variables, in Kubernetes' format, such as a key from a Secret for `${env:KEY}` in `exporters`.
  env: []
  network:
    # -- Further rules of the NetworkPolicy, in Kubernetes' format.
    ingress: []
    # -- Further rules of the NetworkPolicy, in Kubernetes' format.
    egress: []
  # -- Resources of the collector. Above 80 % of its memory it refuses spans, which are then lost.
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 512Mi }
  # -- Labels of the nodes that the pod may run on. This, `tolerations`, `affinity` and `priorityClassName` are those of `global` by default.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

certificates:
  # -- Days for which the certificates of servers are valid.
  serverDays: 825
  # -- An upgrade replaces certificates that are older than this many days.
  renewAfterDays: 365

alerts:
  # -- Whether there is a PrometheusRule, provided that `global.monitoring.enabled` is set.
  enabled: true
  # -- Where docs/reference/alerts.md can be read, such as `https://git.example.org/shop/blob/main/docs/reference/alerts.md`: the `runbook_url` of each alert leads to its section.
  runbooks: docs/reference/alerts.md
  # -- Minimum number of failed requests or other events before an alert fires, so that a few failures at night wake nobody.
  minimumFailures: 10
  # -- With a `ledger.schedule`: hours without a successful check after which an alert fires. Choose more than two intervals of the schedule.
  ledgerCheckedWithinHours: 50
  # Service level objectives over 30 days. Alerts fire when failures use up an objective's error budget too fast.
  objectives:
    availability:
      # -- Percentage of requests to the gateway that are answered without a 5xx status.
      percent: 99.9
    settlement:
      # -- Percentage of orders that are confirmed or cancelled within `withinSeconds`.
      percent: 99
      # -- Time limit for settling an order, in seconds after it was placed. One of 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300.
      withinSeconds: 10
    readModel:
      # -- Percentage of the time in which readers see all events older than `withinSeconds`.
      percent: 99
      # -- Longest acceptable lag of the read model, in seconds.
      withinSeconds: 10

dashboards:
  # -- Whether there is a ConfigMap with each Grafana dashboard, provided that `global.monitoring.enabled` is set.
  enabled: true
  # -- Whether the dashboards open with this namespace, and outside the namespace `tradewind` have it in their files, ids and titles. Without that, two releases overwrite each other's.
  perNamespace: true
  # -- Labels by which Grafana's sidecar finds the ConfigMaps; the sidecar must also watch this namespace.
  labels: { grafana_dashboard: "1" }
  # -- Annotations of the ConfigMaps, such as the one that tells the sidecar their folder.
  annotations: {}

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
