# The databases of the shop in the cluster of cluster.yaml. Each belongs to the role of its service.
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata: { name: customers, namespace: tradewind }
spec: { name: customers, owner: customers, cluster: { name: database } }
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata: { name: inventory, namespace: tradewind }
spec: { name: inventory, owner: inventory, cluster: { name: database } }
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata: { name: notifications, namespace: tradewind }
spec: { name: notifications, owner: notifications, cluster: { name: database } }
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata: { name: order-history, namespace: tradewind }
spec: { name: order_history, owner: order_history, cluster: { name: database } }
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata: { name: orders, namespace: tradewind }
spec: { name: orders, owner: orders, cluster: { name: database } }
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata: { name: payments, namespace: tradewind }
spec: { name: payments, owner: payments, cluster: { name: database } }
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata: { name: provider, namespace: tradewind }
spec: { name: provider, owner: payments, cluster: { name: database } }
