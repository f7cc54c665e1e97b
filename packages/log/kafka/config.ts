import { z } from 'zod';

const file = z.string();

/** The variables that say how a Kafka cluster is reached. */
export const kafkaConfig = {
  KAFKA_BROKERS: z.string().optional().describe('With `LOG=kafka`: `host:port`, several separated by commas'),
  KAFKA_CLIENT: z.enum(['kafkajs', 'platformatic']).default('kafkajs').describe('Client library'),
  KAFKA_CA_FILE: file
    .optional()
    .describe("Certificate of the authority that signed the brokers' (PEM); TLS is used when it is set"),
  KAFKA_TLS: z
    .enum(['true', 'false'])
    .default('false')
    .describe('Use TLS without `KAFKA_CA_FILE`, and trust the authorities that Node.js knows'),
  KAFKA_CERT_FILE: file
    .optional()
    .describe(
      'Client certificate (PEM), for brokers that ask for one; TLS is used when it is set. A renewed file counts from the next connection',
    ),
  KAFKA_KEY_FILE: file.optional().describe('Private key of `KAFKA_CERT_FILE` (PEM, not encrypted)'),
  KAFKA_MECHANISM: z
    .enum(['plain', 'scram-sha-256', 'scram-sha-512'])
    .default('scram-sha-512')
    .describe('SASL mechanism'),
  KAFKA_USERNAME: z.string().optional().describe('SASL user; if unset, SASL is not used'),
  KAFKA_PASSWORD: z.string().optional().describe('Password of `KAFKA_USERNAME`'),
};
