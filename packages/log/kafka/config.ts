import { z } from 'zod';

const file = z.string();

/** The variables that say where the tokens of the mechanism `oauthbearer` come from. */
export const oauthSettings = z.object({
  KAFKA_OAUTH_TOKEN_URL: z
    .url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' })
    .optional()
    .describe(
      "With `oauthbearer`: the token endpoint. `KAFKA_USERNAME` and `KAFKA_PASSWORD` are the client's id and secret",
    ),
  KAFKA_OAUTH_SCOPE: z.string().optional().describe('The `scope` to ask the token endpoint for'),
  KAFKA_OAUTH_AUDIENCE: z.string().optional().describe('The `audience` to ask the token endpoint for'),
  KAFKA_OAUTH_MODULE: file
    .optional()
    .describe('With `oauthbearer`, in place of a token endpoint: a file whose default export returns a token'),
  KAFKA_OAUTH_EXTENSIONS: z
    .string()
    .regex(/^[A-Za-z]+=[^,]+(,[A-Za-z]+=[^,]+)*$/, 'must be name=value, several separated by commas')
    .optional()
    .describe('With `oauthbearer`: SASL extensions as `name=value`, several separated by commas'),
});

export type OauthSettings = z.infer<typeof oauthSettings>;

/** The variables that say how a Kafka cluster is reached. */
export const kafkaConfig = {
  KAFKA_BROKERS: z.string().optional().describe('With `LOG=kafka`: `host:port`, several separated by commas'),
  KAFKA_CLIENT: z.enum(['kafkajs', 'platformatic']).default('kafkajs').describe('Client library'),
  KAFKA_SESSION_MS: z.coerce
    .number('must be milliseconds')
    .int('must be milliseconds')
    .min(1_000, 'must be 1000 or more')
    .max(1_800_000, 'must be 1800000 or less')
    .default(6_000)
    .describe(
      "A consumer without a heartbeat for this long loses its partitions. At least the brokers' `group.min.session.timeout.ms`",
    ),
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
    .enum(['plain', 'scram-sha-256', 'scram-sha-512', 'oauthbearer'])
    .default('scram-sha-512')
    .describe('SASL mechanism'),
  KAFKA_USERNAME: z.string().optional().describe('SASL user; if unset, SASL is used only with `KAFKA_OAUTH_MODULE`'),
  KAFKA_PASSWORD: z.string().optional().describe('Password of `KAFKA_USERNAME`'),
  ...oauthSettings.shape,
};
