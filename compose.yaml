# Kafka, RabbitMQ and PostgreSQL for services that run as separate processes: `make up-compose` (docs/operate/compose.md). Certificates,
# passwords and users come from the folder TRADEWIND_COMPOSE, which that command fills first.
name: tradewind

x-limits: &limits
  restart: "no" # A stopped container stays stopped, so that a deliberate failure can be observed.
  stop_grace_period: 20s
  logging: { driver: json-file, options: { max-size: 10m, max-file: "2" } }

# Each health check starts a process in the container, and the checks repeat for as long as the container runs.
x-checked: &checked { interval: 5s, timeout: 5s, retries: 24 }

services:
  kafka:
    <<: *limits
    # To try another version: make test-brokers KAFKA_IMAGE=apache/kafka:3.9.1
    image: ${KAFKA_IMAGE:-apache/kafka:4.3.1}
    hostname: kafka
    ports: ["127.0.0.1:${KAFKA_PORT:-29092}:9092"]
    env_file: ["${TRADEWIND_COMPOSE:-.tradewind/compose}/kafka.env"]
    environment:
      CLUSTER_ID: tradewind-compose-0001
      # TieredStopAtLevel=1 turns off Java's optimising compiler, which takes half of the broker's CPU in its first minutes. Do not use
      # it in production.
      KAFKA_HEAP_OPTS: -Xms256m -Xmx384m -XX:TieredStopAtLevel=1
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_LISTENERS: CLIENTS://:9092,CONTROLLER://:9093,INTERNAL://:9094
      # The listeners are not named after their protocol: if it finds SSL here, the official image demands key files of another kind.
      KAFKA_ADVERTISED_LISTENERS: CLIENTS://127.0.0.1:${KAFKA_PORT:-29092},INTERNAL://kafka:9094
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CLIENTS:SASL_SSL,CONTROLLER:SASL_SSL,INTERNAL:SASL_SSL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
      KAFKA_SASL_MECHANISM_CONTROLLER_PROTOCOL: PLAIN
      KAFKA_SSL_KEYSTORE_TYPE: PEM
      KAFKA_SSL_KEYSTORE_LOCATION: /etc/tradewind/kafka-keystore.pem
      KAFKA_SSL_TRUSTSTORE_TYPE: PEM
      KAFKA_SSL_TRUSTSTORE_LOCATION: /etc/tradewind/ca.pem
      KAFKA_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
      KAFKA_SUPER_USERS: User:broker;User:admin
      KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: "false"
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_LOG_DIRS: /var/lib/kafka/log
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: 8
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_GROUP_MIN_SESSION_TIMEOUT_MS: 500
    volumes:
      - kafka:/var/lib/kafka
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/ca.pem", target: /etc/tradewind/ca.pem, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/kafka-keystore.pem", target: /etc/tradewind/kafka-keystore.pem, read_only: true, bind: { create_host_path: false } }
    healthcheck: { test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/9092"], <<: *checked }
    mem_limit: 1g
    cpus: 2

  rabbitmq:
    <<: *limits
    # Set RABBITMQ_IMAGE to open data that a later version wrote, or to upgrade to the next version: docs/operate/compose.md.
    image: ${RABBITMQ_IMAGE:-rabbitmq:4.4-management}
    hostname: rabbitmq
    # RabbitMQ reads users and permissions at its start. This label changes with them, so that Compose recreates the container.
    labels: { dev.tradewind.definitions: "${TRADEWIND_DEFINITIONS:-}" }
    environment:
      # Erlang gets one scheduler, which sleeps when idle. Several schedulers would wake each other for each message.
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none
    ports: ["127.0.0.1:${RABBITMQ_PORT:-25671}:5671", "127.0.0.1:${RABBITMQ_MANAGEMENT_PORT:-25673}:15671"]
    volumes:
      - rabbitmq:/var/lib/rabbitmq
      - { type: bind, source: ./platform/run/compose/servers/rabbitmq.conf, target: /etc/rabbitmq/conf.d/20-tradewind.conf, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/definitions.json", target: /etc/tradewind/definitions.json, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/ca.pem", target: /etc/tradewind/ca.pem, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/rabbitmq.pem", target: /etc/tradewind/rabbitmq.pem, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/rabbitmq-key.pem", target: /etc/tradewind/rabbitmq-key.pem, read_only: true, bind: { create_host_path: false } }
    healthcheck: { test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/5671"], <<: *checked }
    ulimits: { nofile: 65536 }
    mem_limit: 768m
    cpus: 2

  postgres:
    <<: *limits
    image: postgres:17
    hostname: postgres
    ports: ["127.0.0.1:${POSTGRES_PORT:-25432}:5432"]
    environment:
      POSTGRES_PASSWORD_FILE: /etc/tradewind/postgres-password
    # PostgreSQL refuses a private key that another user owns, and the mounted key belongs to the host's user. The entrypoint copies it.
    entrypoint:
      - sh
      - -c
      - install -o postgres -g postgres -m 600 /etc/tradewind/postgres-key.pem /var/lib/postgresql/key.pem && exec docker-entrypoint.sh "$$@"
      - sh
    command: >-
      postgres -c ssl=on -c ssl_cert_file=/etc/tradewind/postgres.pem -c ssl_key_file=/var/lib/postgresql/key.pem
      -c hba_file=/etc/tradewind/pg_hba.conf -c shared_buffers=96MB -c max_connections=1000
    volumes:
      - postgres:/var/lib/postgresql/data
      - { type: bind, source: ./platform/run/compose/servers/pg_hba.conf, target: /etc/tradewind/pg_hba.conf, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/databases.sql", target: /docker-entrypoint-initdb.d/databases.sql, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/postgres-password", target: /etc/tradewind/postgres-password, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/postgres.pem", target: /etc/tradewind/postgres.pem, read_only: true, bind: { create_host_path: false } }
      - { type: bind, source: "${TRADEWIND_COMPOSE:-.tradewind/compose}/postgres-key.pem", target: /etc/tradewind/postgres-key.pem, read_only: true, bind: { create_host_path: false } }
    # The check uses TCP, because a server that is still initialising already answers on its Unix socket.
    healthcheck: { test: [CMD, pg_isready, -q, -h, 127.0.0.1, -U, postgres], <<: *checked }
    shm_size: 128m
    # A service keeps about eight connections, of 4 MB each.
    mem_limit: 3g
    cpus: 2

volumes:
  kafka: {}
  rabbitmq: {}
  postgres: {}
