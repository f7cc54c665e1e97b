# An operator replaces pods of these services that hang, and sets their number by the records and commands that wait (docs/operate/operator.md).
resilience:
  enabled: true
  services:
    orders:
      health: { port: 9090, path: /health/live }
      maxReplicas: 4
      signals: [{ kafkaLag: { group: orders.saga, targetDelay: 5s } }]
    inventory:
      health: { port: 9090, path: /health/live }
      maxReplicas: 3
      signals: [{ queueDepth: { queue: inventory.reserve-stock, perReplica: 10 } }]
    order-history:
      health: { port: 9090, path: /health/live }
      maxReplicas: 4
      signals:
        - kafkaLag: { group: order-history.view.orders.v1, targetDelay: 5s }
        - kafkaLag: { group: order-history.view.audit-trail.v1, targetDelay: 5s }

orders: { replicas: null }
inventory: { replicas: null }
order-history: { replicas: null }
