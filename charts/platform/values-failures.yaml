# Values that survive failures: two replicas of each service, three Kafka brokers and three RabbitMQ nodes, on three worker nodes.
# PostgreSQL stays a single pod. The nodes share the few CPUs of one machine, so servers have fewer threads.
gateway: &twice { replicas: 2 }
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
