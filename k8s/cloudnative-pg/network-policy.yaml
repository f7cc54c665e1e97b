# `make docs` renders this file from charts/platform, for a PostgreSQL that is applied apart from the release: k8s/README.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: database-instances
  namespace: tradewind
spec:
  podSelector:
    matchExpressions:
      - key: cnpg.io/cluster
        operator: In
        values:
          - database
          - scratch-database
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              cnpg.io/cluster: database
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: cnpg-system
      ports:
        - port: 5432
          protocol: TCP
        - port: 8000
          protocol: TCP
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - port: 9187
          protocol: TCP
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    - to:
        - podSelector:
            matchLabels:
              cnpg.io/cluster: database
      ports:
        - port: 5432
          protocol: TCP
        - port: 8000
          protocol: TCP
    - ports:
        - port: 443
          protocol: TCP
        - port: 6443
          protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: database-for-tradewind
  namespace: tradewind
spec:
  podSelector:
    matchLabels:
      cnpg.io/cluster: database
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: console
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: customers
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: inventory
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: ledger
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: notifications
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: operator
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: order-history
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: orders
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: payments
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: recover
      ports:
        - port: 5432
          protocol: TCP
