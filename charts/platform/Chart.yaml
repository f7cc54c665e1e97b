# Written by `tradewind generate` (b66a1614). Put your changes into a file of values.
apiVersion: v2
name: platform
description: "All of Tradewind, on PostgreSQL, RabbitMQ and a Kafka of Strimzi's."
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - { name: service, alias: gateway, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: orders, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: customers, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: inventory, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: payments, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: notifications, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: order-history, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: console, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: ledger, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: operator, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: recover, version: ">=0.1.0", repository: "file://../service" }
  - { name: operator, alias: tradewind-operator, condition: resilience.enabled, version: ">=0.1.0", repository: "file://../operator" }
  - { name: system, version: ">=0.1.0", repository: "file://../system" }
