# Written by `tradewind generate` (6d7d032e). Once you edit it, it is left alone.
# To start from for production: three brokers, three RabbitMQ nodes, replicas, and a gateway that hands out no operators' tokens.
# What you must set yourself: docs/kubernetes.md.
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
  # Each night, by the cluster's time. A check goes on from the last one, and once a week reads everything (docs/invariants.md).
  schedule: "17 3 * * *"
  scheduledArgs: [--allow-in-flight, --state, /var/lib/tradewind/ledger.state, --full-every, 7d]
  storage: { size: 20Gi }
  deadlineSeconds: 43200
  resources: { requests: { cpu: 500m, memory: 512Mi }, limits: { memory: 1Gi } }

postgres:
  # With the patch version, so that all nodes run the same one.
  image: postgres:17.11
  storage: { size: 100Gi }
  sharedBuffers: 1GB
  maxConnections: 500
  resources:
    requests: { cpu: "2", memory: 3Gi }
    limits: { memory: 4Gi }

rabbitmq:
  image: rabbitmq:4.2.9-management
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
  # One pod reads a partition, and the number is fixed by the first installation. Take at least the most pods that a service will ever have, and
  # a number with many divisors, such as 12 or 24 (docs/partitions.md).
  partitions: 4
  storage: { size: 200Gi }
  heap: 2g
  # Kafka's own defaults, also on top of values-failures.yaml.
  config: { num.network.threads: null, num.io.threads: null, metadata.max.idle.interval.ms: null }
  resources:
    requests: { cpu: "1", memory: 4Gi }
    limits: { memory: 6Gi }
  networkPolicyPeers: true

global:
  # Over zones as far as there are several: other rules for all pods, and for each server and service, are in charts/service.
  topologySpreadConstraints: [{ topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway }]
  image:
    # registry: registry.example.org/
    tag: 0.3.0
