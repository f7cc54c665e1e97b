# Written by `tradewind generate` (89b5d758). Once you edit it, it is left alone.
# A starting point for production: three brokers, three RabbitMQ nodes, replicas, and a gateway that hands out no operators' tokens.
# docs/operate/kubernetes.md lists the values that you must set yourself.
gateway:
  replicas: 3
  resources: &a1 { requests: { cpu: 250m, memory: 192Mi }, limits: { memory: 512Mi } }
  settings: { CONSOLE_URL: "" }
orders: { replicas: 3, resources: *a1 }
customers: { replicas: 3, resources: *a1 }
inventory: { replicas: 3, resources: *a1 }
payments: { replicas: 3, resources: *a1 }
notifications: { replicas: 3, resources: *a1 }
order-history: { replicas: 3, resources: *a1 }
console: { replicas: 2, callers: [gateway, operator] }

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
  maxConnections: 500
  resources:
    requests: { cpu: "2", memory: 3Gi }
    limits: { memory: 4Gi }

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
  partitions: 4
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
  image:
    # registry: registry.example.org/
    tag: 0.10.0
