# The requests are small enough for one node with two cores.
gateway: &small { resources: { requests: { cpu: 50m } } }
shows: *small
sales: *small
billing: *small
customers: *small
office: *small
console: *small
postgres: { resources: { requests: { cpu: 100m } } }
rabbitmq: { schedulers: 1, resources: { requests: { cpu: 100m } } }
kafka: { resources: { requests: { cpu: 100m } } }
# The operator must act when the node is full, and further pods would only fill it more.
tradewind-operator: { replicas: 1, leaseSeconds: 15, resources: { requests: { cpu: 200m } } }
resilience:
  services: { shows: &two { maxReplicas: 2 }, sales: *two, billing: *two, customers: *two, office: *two }
ledger: { schedule: '17 3 * * *', storage: { size: 1Gi }, resources: { requests: { cpu: 20m } } }
global: { traces: { enabled: true } }
# No trace is kept for being slow, so that a busy machine cannot stand in for the rule about unsettled sagas.
collector: { slowMs: 600000, sharePercent: 25, resources: { requests: { cpu: 20m } } }
