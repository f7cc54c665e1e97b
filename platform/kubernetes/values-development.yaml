# Generated from k8s/values/development.yaml by `make docs`, because earlier releases named this path. Edit that file.
# For `skaffold dev`, above the chart's own values: containers whose files can be changed, and processes that begin again without waiting.
gateway: &developed
  development: true
  drain: { drainMs: 0, stopWithinMs: 5000 }
  minReadySeconds: 0
orders: *developed
customers: *developed
inventory: *developed
payments: *developed
notifications: *developed
order-history: *developed
console:
  <<: *developed
  args: [--max-semi-space-size=6, platform/kubernetes/restart/main.ts, platform/kubernetes/console/main.ts, packages, platform, services]
tradewind-operator:
  development: true
  # A second process watches the files, and nothing is compiled beforehand.
  resources: { limits: { memory: 384Mi } }
