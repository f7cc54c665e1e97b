# `make docs` renders this file from charts/platform, for a PostgreSQL that is applied apart from the release: k8s/README.md.
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: customers
  namespace: tradewind
spec:
  cluster:
    name: database
  name: customers
  owner: customers
  databaseReclaimPolicy: retain
  permissions:
    connect:
      - name: ledger
        type: grant
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: inventory
  namespace: tradewind
spec:
  cluster:
    name: database
  name: inventory
  owner: inventory
  databaseReclaimPolicy: retain
  permissions:
    connect:
      - name: ledger
        type: grant
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: notifications
  namespace: tradewind
spec:
  cluster:
    name: database
  name: notifications
  owner: notifications
  databaseReclaimPolicy: retain
  permissions:
    connect:
      - name: ledger
        type: grant
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: order-history
  namespace: tradewind
spec:
  cluster:
    name: database
  name: order_history
  owner: order_history
  databaseReclaimPolicy: retain
  permissions:
    connect:
      - name: ledger
        type: grant
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: orders
  namespace: tradewind
spec:
  cluster:
    name: database
  name: orders
  owner: orders
  databaseReclaimPolicy: retain
  permissions:
    connect:
      - name: ledger
        type: grant
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: payments
  namespace: tradewind
spec:
  cluster:
    name: database
  name: payments
  owner: payments
  databaseReclaimPolicy: retain
  permissions:
    connect:
      - name: ledger
        type: grant
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: provider
  namespace: tradewind
spec:
  cluster:
    name: database
  name: provider
  owner: payments
  databaseReclaimPolicy: retain
  permissions:
    connect:
      - name: ledger
        type: grant
