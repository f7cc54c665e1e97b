# Admits the platform's pods and the other instances to PostgreSQL, CloudNativePG's operator to the status port, and Prometheus to the metrics.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: database, namespace: tradewind }
spec:
  podSelector: { matchLabels: { cnpg.io/cluster: database } }
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: { app.kubernetes.io/part-of: tradewind } } }]
      ports: [{ port: 5432, protocol: TCP }]
    - from:
        - podSelector: { matchLabels: { cnpg.io/cluster: database } }
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: cnpg-system } }
      ports: [{ port: 5432, protocol: TCP }, { port: 8000, protocol: TCP }]
    - from: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }]
      ports: [{ port: 9187, protocol: TCP }]
