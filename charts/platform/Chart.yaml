# Written by `tradewind generate` (a5fe8258). Put your changes into a file of values.
apiVersion: v2
name: platform
description: "All of Tradewind, on PostgreSQL, RabbitMQ and a Kafka of Strimzi's."
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.30.0-0"
dependencies:
  - { name: service, alias: gateway, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: orders, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: customers, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: inventory, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: payments, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: notifications, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: order-history, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: console, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: ledger, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: operator, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: recover, condition: runAs.services, version: ">=0.1.0", repository: "file://../service" }
  - { name: operator, alias: tradewind-operator, condition: resilience.enabled, version: ">=0.1.0", repository: "file://../operator" }
  - { name: service, alias: oneDatabase, condition: runAs.oneDatabase, version: ">=0.1.0", repository: "file://../service" }
  - { name: service, alias: oneDatabaseLedger, condition: runAs.oneDatabase, version: ">=0.1.0", repository: "file://../service" }
  - { name: system, version: ">=0.1.0", repository: "file://../system" }
