# What `make up` and `skaffold dev` add to the values of charts/platform, for services/shop/docs/tour.md: the operator, replicas and traces.
global:
  traces: { enabled: true }

resilience:
  enabled: true
  damping: true
  services:
    # customers has a fixed number of replicas, so that each replica's share of the traffic changes only when one fails.
    customers:
      health: &health { deleteAfterSeconds: 120 }
    orders:
      maxReplicas: 3
      signals: [{ kafkaLag: { group: orders.saga, perReplica: 50 } }]
      # However often the tour is repeated, its step of scaling sees the pods go again.
      damping: { maxScaleDownAfterSeconds: 180 }
      health: *health
    order-history:
      maxReplicas: 2
      signals: [{ kafkaLag: { group: order-history.view.audit-trail.v1, perReplica: 200 } }]

# With a scrape every 5 s, the dashboards show a failure soon. All services need it, since the dashboards use the longest interval.
gateway: { monitor: &often { interval: 5s }, replicas: 2, activePassive: true, resources: { requests: { cpu: 50m } } }
customers: { monitor: *often, replicas: 3 }
# The CPU requests are lower than the chart's, so that one node with two cores has room for each pod that the operator may add.
orders: { monitor: *often, replicas: null, resources: { requests: { cpu: 100m } } }
order-history: { monitor: *often, replicas: null, resources: &little { requests: { cpu: 50m } } }
inventory: { monitor: *often, resources: *little }
payments: { monitor: *often, resources: *little }
notifications: { monitor: *often, resources: *little }
console: { monitor: *often, resources: { requests: { cpu: 25m } } }
postgres: { resources: { requests: { cpu: 200m } } }

# The operator must act when the node is full, so it gets CPU, a priority and a Lease that outlasts a stall. A second pod would only take
# CPU from the same machine.
tradewind-operator:
  monitor: *often
  replicas: 1
  leaseSeconds: 15
  priority: 1000000
  resources: { requests: { cpu: 200m } }
