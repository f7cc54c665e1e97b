# Generated from k8s/values/development.yaml by `make docs`, because earlier releases named this path. Edit that file.
# Written by `tradewind generate` (aa7eceae). Once you edit it, it is left alone.
# Values for `skaffold dev`: files in the containers can be replaced, and processes restart without draining.
gateway: { development: true, drain: { drainMs: 0, stopWithinMs: 5000 }, minReadySeconds: 0 }
orders: { development: true, drain: { drainMs: 0, stopWithinMs: 5000 }, minReadySeconds: 0 }
customers: { development: true, drain: { drainMs: 0, stopWithinMs: 5000 }, minReadySeconds: 0 }
inventory: { development: true, drain: { drainMs: 0, stopWithinMs: 5000 }, minReadySeconds: 0 }
payments: { development: true, drain: { drainMs: 0, stopWithinMs: 5000 }, minReadySeconds: 0 }
notifications: { development: true, drain: { drainMs: 0, stopWithinMs: 5000 }, minReadySeconds: 0 }
order-history: { development: true, drain: { drainMs: 0, stopWithinMs: 5000 }, minReadySeconds: 0 }
console:
  development: true
  drain: { drainMs: 0, stopWithinMs: 5000 }
  minReadySeconds: 0
  args:
    - --max-semi-space-size=6
    - platform/kubernetes/restart/main.ts
    - platform/kubernetes/console/main.ts
    - "."
    - --
ledger: { development: true }
operator: { development: true }
recover: { development: true }
tradewind-operator: { development: true, resources: { limits: { memory: 384Mi } } }
