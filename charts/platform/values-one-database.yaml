# Written by `tradewind generate` (bff9c0ed). Once you edit it, it is left alone.
# The whole system as one Deployment on a PostgreSQL database of yours, without brokers (docs/operate/kubernetes.md). It needs a Secret:
#   kubectl create secret generic database --from-literal 'DATABASE_URL=postgres://…?sslmode=verify-full'
# With `global.postgres.cloudNativePG`, the chart makes the database and the Secret (docs/operate/postgresql.md).
# That Secret may also have DATABASE_DIRECT_URL and PERSONAL_KEYS_URL. Set TOKENS_ISSUER, TOKENS_JWKS_URL and TOKENS_AUDIENCE in `oneDatabase.settings`.
runAs: { services: false, oneDatabase: true }

oneDatabase:
  replicas: 2
  # A NetworkPolicy cannot name a host. Add the port of your pooler, and the database's addresses as `to`.
  network: &network
    egress: [{ ports: [{ port: 5432, protocol: TCP }] }]
  # For `sslrootcert=/etc/tradewind/ca.crt` in the URL: `{ ca.crt: { secret: database, key: ca.crt } }`.
  files: &files {}

oneDatabaseLedger:
  # The ledger is checked each night, in the cluster's time zone.
  schedule: "17 3 * * *"
  network: *network
  files: *files
