postgres:
  # -- Whether the release makes its roles and databases on the system's PostgreSQL. If not, `SERVICE.credentials.postgres` names the Secrets to connect with.
  enabled: true
{{cloudNativePG}}
rabbitmq:
  # -- Whether a Job makes the users of this release on the system's RabbitMQ. If not, `SERVICE.credentials.rabbitmq` names the Secrets to connect with.
  enabled: true

kafka:
  # -- Whether Strimzi makes the topics and users of this release on the system's Kafka. If not, `SERVICE.credentials.kafka` names the Secrets to connect with.
  enabled: true
  # -- Partitions of each topic of this release (docs/operate/scaling.md). Topics that are there keep theirs: choose it before the first installation.
  partitions: 4
  # -- Whether the release's topics, and its users with their passwords, stay when the release is uninstalled.
  keep: true

