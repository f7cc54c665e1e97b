# Values of charts/platform that replace the chart's single PostgreSQL pod with the cluster of k8s/cloudnative-pg.
postgres: { enabled: false }
global:
  postgres:
    # CloudNativePG keeps this Service on the primary.
    host: database-rw
    caSecret: database-ca
    roleSecrets: true
    peers: [{ podSelector: { matchLabels: { cnpg.io/cluster: database } } }]
# The keys of customers' names are in the cluster of k8s/cloudnative-pg/personal-keys.
customers: &holder
  env:
    - { name: KEYS_PASSWORD, valueFrom: { secretKeyRef: { name: personal-keys-app, key: password } } }
    - name: PERSONAL_KEYS_URL
      value: postgres://personal_keys:$(KEYS_PASSWORD)@personal-keys-rw:5432/personal_keys?sslmode=verify-full&sslrootcert=/etc/tradewind/personal-keys.crt
  files: &authority
    personal-keys.crt: { secret: personal-keys-ca, key: ca.crt }
  network:
    egress:
      - &keys
        to: [{ podSelector: { matchLabels: { cnpg.io/cluster: personal-keys } } }]
        ports: [{ port: 5432, protocol: TCP }]
ledger: &reader
  env:
    - { name: KEYS_PASSWORD, valueFrom: { secretKeyRef: { name: ledger-postgres-role, key: password } } }
    - name: PERSONAL_KEYS_URL
      value: postgres://ledger:$(KEYS_PASSWORD)@personal-keys-rw:5432/personal_keys?sslmode=verify-full&sslrootcert=/etc/tradewind/personal-keys.crt
  files: *authority
  network:
    egress:
      - *keys
      # This list replaces the chart's default list, so it repeats the default rule for RabbitMQ's management API.
      - to: [{ podSelector: { matchLabels: { app.kubernetes.io/name: rabbitmq } } }]
        ports: [{ port: 15671, protocol: TCP }]
console: *reader
operator: *reader
recover: *holder
