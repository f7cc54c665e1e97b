# To survive failures: at least two of everything, on three worker nodes. They share the few processors of one machine,
# so services sample less often and servers have fewer threads.
gateway: &twice { replicas: 2, settings: { EVENT_LOOP_SAMPLE_MS: "100" } }
orders: *twice
customers: *twice
inventory: *twice
payments: *twice
notifications: *twice
order-history: *twice
console: *twice

rabbitmq: { replicas: 3, schedulers: 1 }

kafka:
  brokers: 3
  replication: 3
  minInSyncReplicas: 2
  config:
    num.network.threads: 1
    num.io.threads: 2
    # How often idle controllers write an empty record, which all three flush to their disks.
    metadata.max.idle.interval.ms: 5000
