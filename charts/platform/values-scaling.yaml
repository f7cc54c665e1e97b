# An operator sets the number of pods of these services, by the records and commands that wait for them (docs/operate/operator.md).
resilience:
  enabled: true
  services:
    orders:
      maxReplicas: 4
      signals: [{ kafkaLag: { group: orders.saga, targetDelay: 5s } }]
    inventory:
      maxReplicas: 3
      signals: [{ queueDepth: { queue: inventory.reserve-stock, perReplica: 10 } }]
    order-history:
      maxReplicas: 4
      signals: [{ kafkaLag: { group: order-history, targetDelay: 5s } }]

orders: { replicas: null }
inventory: { replicas: null }
order-history: { replicas: null }
