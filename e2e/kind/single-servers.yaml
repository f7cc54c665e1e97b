# Values for failures of the services' pods and nodes on a small machine: two replicas of each service on the workers, and one of each
# server on the control plane, which does not fail. charts/platform/values-failures.yaml also replicates the brokers.
gateway: &twice { replicas: 2 }
orders: *twice
customers: *twice
inventory: *twice
payments: *twice
notifications: *twice
order-history: *twice

postgres: &spared
  nodeSelector: { node-role.kubernetes.io/control-plane: "" }
  tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
rabbitmq: { <<: *spared, schedulers: 1 }
kafka:
  <<: *spared
  config:
    num.network.threads: 1
    num.io.threads: 2
    metadata.max.idle.interval.ms: 5000
