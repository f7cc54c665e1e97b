ledger:
  # The ledger is checked each night, in the cluster's time zone. A check continues from the last checkpoint, and reads everything once
  # a week (docs/build/invariants.md).
  schedule: "17 3 * * *"
  scheduledArgs: [--allow-in-flight, --state, /var/lib/tradewind/ledger.state, --full-every, 7d]
  storage: { size: 20Gi }
  deadlineSeconds: 43200
  resources: { requests: { cpu: 500m, memory: 512Mi }, limits: { memory: 1Gi } }

# These values take effect once `resilience.enabled` brings the operator (docs/operate/operator.md). It must act when a node is full, so it
# gets CPU, a priority and a Lease that outlasts a stall.
resilience: { damping: true }
tradewind-operator:
  leaseSeconds: 15
  priority: 1000000
  resources: { requests: { cpu: 250m } }

postgres:
  # The tag includes the patch version, so that all nodes run the same version.
  image: postgres:17.12
  storage: { size: 100Gi }
  sharedBuffers: 1GB
  maxConnections: {{maxConnections}}
  resources:
    requests: { cpu: "2", memory: 3Gi }
    limits: { memory: {{postgresMemory}} }

rabbitmq:
  image: rabbitmq:4.4.2-management
  replicas: 3
  storage: { size: 20Gi }
  memoryHighWatermark: 1GiB
  schedulers: 0
  resources:
    requests: { cpu: 500m, memory: 1536Mi }
    limits: { memory: 2Gi }

kafka:
  brokers: 3
  replication: 3
  minInSyncReplicas: 2
  # Each partition is read by one pod of a service. Choose at least the most pods that a service will have, and a number with many
  # divisors. After the first installation, only `tradewind recover --partitions` raises it (docs/operate/scaling.md).
  partitions: {{partitions}}
  storage: { size: 200Gi }
  heap: 2g
  # `null` restores Kafka's own defaults, even if values-failures.yaml is applied first.
  config: { num.network.threads: null, num.io.threads: null, metadata.max.idle.interval.ms: null }
  resources:
    requests: { cpu: "1", memory: 4Gi }
    limits: { memory: 6Gi }
  networkPolicyPeers: true

global:
  # Spreads pods over zones, if there are several. charts/service lists the other scheduling values, for all pods and for each service.
  topologySpreadConstraints: [{ topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway }]
