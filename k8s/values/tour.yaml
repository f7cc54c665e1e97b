# What `make up` and `skaffold dev` add to the values of charts/platform, for services/shop/docs/tour.md: the operator, replicas and traces.
global: { traces: { enabled: true } }

resilience:
  enabled: true
  services:
    # customers has a fixed number of replicas, so that each replica's share of the traffic changes only when one fails.
    customers:
      # Pods for development have no livenessProbe, from which the operator would take the port and the path.
      health: &health { port: 9090, path: /health/live, deleteAfterSeconds: 120 }
    orders:
      maxReplicas: 3
      signals: [{ kafkaLag: { group: orders.saga, perReplica: 50 } }]
      health: *health
    order-history:
      maxReplicas: 2
      signals: [{ kafkaLag: { group: order-history, perReplica: 200 } }]

# With a scrape every 5 s, the dashboards show a failure soon. All services need it, since the dashboards use the longest interval.
gateway: { monitor: &often { interval: 5s } }
customers: { monitor: *often, replicas: 3 }
orders: { monitor: *often, replicas: null }
order-history: { monitor: *often, replicas: null }
inventory: { monitor: *often }
payments: { monitor: *often }
notifications: { monitor: *often }
console: { monitor: *often }
tradewind-operator: { monitor: *often }
