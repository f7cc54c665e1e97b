# -- The operator's own pods: values of charts/operator.
# @default -- the user `ledger` on Kafka and RabbitMQ
tradewind-operator:
{{operatorImage}}  kafka: { username: ledger }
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
    limits: { memory: {{postgresMemory}} }
  # -- The part of the memory that is used for shared buffers.
  sharedBuffers: 96MB
  # -- Maximum number of connections; each pod of a service opens up to a dozen.
  maxConnections: {{maxConnections}}
  # -- Whether an exporter in the server's pod exposes PostgreSQL's own metrics, and Prometheus scrapes them. The dashboards need none of them.
  metrics: false
  # -- Image of that exporter.
  exporterImage: prometheuscommunity/postgres-exporter:v0.17.1
  # -- Labels of the nodes that the pod may run on. This, `tolerations`, `affinity` and `priorityClassName` are those of `global` by default.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
{{cloudNativePG}}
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

