const USER = 'User and password are KAFKA_USERNAME and KAFKA_PASSWORD of the listener.';
const TLS = "TLS, with the authority in the listener's KAFKA_CA_FILE.";

const scheme = (name: string) => [{ $ref: `#/components/securitySchemes/${name}` }];

/** The AsyncAPI servers: the brokers as the charts and compose.yaml run them. */
export const servers = {
  kafka: {
    host: '{brokers}',
    protocol: 'kafka-secure',
    title: 'Kafka on Kubernetes',
    description: `${TLS} The Secret NAME-listener has all of these variables.`,
    variables: { brokers: { default: 'kafka-kafka-bootstrap:9093', description: 'KAFKA_BROKERS of the listener.' } },
    security: scheme('scram'),
  },
  'kafka-compose': {
    host: '127.0.0.1:{port}',
    protocol: 'kafka-secure',
    title: 'Kafka on compose',
    description: `${TLS} The file compose/listeners/NAME.env in the data folder has all of these variables.`,
    variables: { port: { default: '29092', description: 'KAFKA_PORT of compose.' } },
    security: scheme('plain'),
  },
  rabbitmq: {
    host: '{host}',
    protocol: 'amqps',
    protocolVersion: '0.9.1',
    title: 'RabbitMQ',
    description: 'It carries the commands between services. A listener has no access to it.',
    variables: { host: { default: 'rabbitmq:5671' } },
    security: scheme('amqp'),
  },
};

export const securitySchemes = {
  scram: { type: 'scramSha512', description: `SASL/SCRAM-SHA-512. ${USER}` },
  plain: { type: 'plain', description: `SASL/PLAIN. ${USER}` },
  amqp: { type: 'userPassword', description: 'Each service has a user of its own.' },
};

/** References to the servers that have a channel with these bindings. */
export function serversOf(bindings: object): { $ref: string }[] {
  const names: (keyof typeof servers)[] = 'kafka' in bindings ? ['kafka', 'kafka-compose'] : ['rabbitmq'];
  return names.map((name) => ({ $ref: `#/servers/${name}` }));
}
