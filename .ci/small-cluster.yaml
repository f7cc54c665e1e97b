# Added to the values of `make up`. On two cores, further replicas only take time from the pods that do the work.
customers: { replicas: 2 }
resilience:
  services:
    orders: { maxReplicas: 1 }
    order-history: { maxReplicas: 1 }
