# Generated from k8s/values/development.yaml by `make docs`, because earlier releases named this path. Edit that file.
# Values of charts/platform for `skaffold dev`: files in the containers can be replaced, and processes restart without draining.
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
  # The operator needs more memory here: a second process watches the files, and no code is compiled beforehand.
  resources: { limits: { memory: 384Mi } }
