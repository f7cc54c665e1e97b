import { parseAddresses } from '@tradewind/balancer/discovery/address.ts';
import { strategyNames } from '@tradewind/balancer/strategies/strategy.ts';
import { configErrors, count, readConfig } from '@tradewind/chassis/config.ts';
import { KEEP_ALIVE_TIMEOUT_MS } from '@tradewind/chassis/http/express/listen.ts';
import { isPostgresUrl } from '@tradewind/chassis/postgres/hosts.ts';
import { kafkaConfig } from '@tradewind/log/kafka/config.ts';
import { PARTITIONS, toVariable } from '@tradewind/messages/names.ts';
import { z } from 'zod';

// Settings that several services share, by the names of their environment variables.

export const port = z.coerce
  .number('must be a port')
  .int('must be a port')
  .min(0, 'must be a port')
  .max(65_535, 'must be a port');
const milliseconds = z.coerce.number('must be milliseconds').int('must be milliseconds').min(0, 'must be milliseconds');
const databaseUrl = z.string('must be a postgres:// URL').trim().refine(isPostgresUrl, 'must be a postgres:// URL');
const file = z.string();

/** The schema of the variable that says where another service listens. */
export const addressesOf = (service: string) =>
  z
    .string()
    .transform((text, context) => {
      try {
        return parseAddresses(text);
      } catch (error) {
        context.addIssue(error instanceof RangeError ? error.message : 'is invalid');
        return z.NEVER;
      }
    })
    .describe(
      `Where ${service} listens: \`http://host:8080\`, \`dns+http://name:8080\` (each address of the name) or \`file:/path\` (a list), separated by commas. An address that begins with \`standby+\` is used only while no other works`,
    );

/** Settings of every service. */
export const processConfig = {
  HOST: z
    .string()
    .default('127.0.0.1')
    .describe('Address to listen on, for both ports; `::` is every address of IPv6 and IPv4'),
  DUAL_STACK: z
    .enum(['true', 'false'])
    .default('false')
    .describe('With `HOST=0.0.0.0`, listen on IPv6 too, where the kernel has it. The charts set it'),
  PORT: port.default(8080).describe('Port of the HTTP API; 0 picks a free one'),
  PORT_HOLDER_FILE: z
    .string()
    .optional()
    .describe(
      'File by which several processes on one machine share `PORT`. Give all of them the same file. One process serves. Another takes the port when that process ends or hangs',
    ),
  ADMIN_PORT: port
    .default(9090)
    .describe(
      'Port of `/metrics`, `/health/live`, `/health/ready`, `/status` and `/log-levels`: for Prometheus and operators, not for clients',
    ),
  LOG_LEVEL: z
    .enum(['debug', 'info', 'warn', 'error', 'silent'])
    .default('info')
    .describe('Lowest level that is logged, as JSON lines on standard error'),
  START_WITHIN_MS: milliseconds.default(60_000).describe('How long the start retries while a server does not answer'),
  ON_START_REFUSED: z
    .enum(['exit', 'wait'])
    .default('exit')
    .describe(
      'With `wait`, the start also retries while a server refuses the user or lacks a topic, as it does until an installation has created them',
    ),
  EVENT_LOOP_SAMPLE_MS: milliseconds
    .refine((ms) => ms > 0, 'must be 1 or more')
    .default(100)
    .describe(
      'Time between two samples of `nodejs_eventloop_lag_*`, 1 or more. A shorter time notices briefer stalls, and takes more CPU',
    ),
  KEEP_ALIVE_TIMEOUT_MS: milliseconds
    .min(1_000, 'must be from 1000 to 86400000 milliseconds')
    .max(86_400_000, 'must be from 1000 to 86400000 milliseconds')
    .default(KEEP_ALIVE_TIMEOUT_MS)
    .describe(
      "How long an idle connection to `PORT` stays open, from 1 s to a day. It must be longer than the idle timeout of a proxy in front: use 620000 behind Google Cloud's load balancers",
    ),
  DRAIN_MS: milliseconds
    .default(0)
    .describe(
      'How long the process still serves after SIGTERM, while it is unready, before it refuses new connections',
    ),
  STOP_WITHIN_MS: milliseconds
    .default(25_000)
    .describe(
      'How long the shutdown may take after `DRAIN_MS`; then the process exits in any case. Running calls of workers get all of it but the last 5 s, and at least half',
    ),
  CALLERS_SECRET: z
    .string()
    .min(32, 'must have 32 characters or more')
    .optional()
    .describe(
      'Secret by which services prove to each other who is calling; the same for all. Only a process on loopback may lack it',
    ),
  CALLERS_SECRET_ACCEPTED: z
    .string()
    .min(32, 'must have 32 characters or more')
    .optional()
    .describe(
      'A further secret whose proofs count, while `CALLERS_SECRET` [is rotated](/docs/operate/secrets.md#the-secret-of-callers)',
    ),
  TRADEWIND_CANARY: z
    .enum(['true', 'false'])
    .default('false')
    .describe(
      'Leave the commands and events that fail in this process to the other replicas. The operator sets it for [a canary](/docs/operate/canary.md)',
    ),
};

/** Settings of a service that calls others. */
export const peersConfig = {
  BALANCING: z
    .enum(strategyNames)
    .default('round-robin')
    .describe(
      'How requests are spread over the replicas of another service: in turn, to the replica with the fewest requests in flight, or each client always to the same replica',
    ),
  SERVICE_IN_FLIGHT: z
    .union([z.literal('adaptive'), count], 'must be a whole number, or adaptive')
    .optional()
    .describe(
      'Limit of the concurrent requests to one other service. Further requests are refused at once, so that a service that hangs cannot use up all places. With `adaptive`, the limit follows the latency. Default: nine tenths of `IN_FLIGHT` in a process that has that setting, else no limit',
    ),
};

export const databaseConfig = {
  DATABASE_URL: databaseUrl.describe(
    "The service's own database; `HOST:PORT,HOST:PORT` for a primary and its standbys; `?sslmode=verify-full&sslrootcert=FILE` for TLS",
  ),
};

export const logConfig = {
  LOG: z.enum(['kafka', 'postgres']).default('kafka').describe('Backend of the log'),
  LOG_DATABASE_URL: databaseUrl.optional().describe('With `LOG=postgres`: the database of the log'),
  ...kafkaConfig,
  KAFKA_EXTERNAL_TOPICS: z
    .string()
    .optional()
    .describe('Topics that other releases create, separated by commas. While one is missing, it counts as empty'),
};

/** The settings of every process that creates topics. */
export const topicsConfig = {
  KAFKA_PARTITIONS: count
    .max(256, 'must be 256 or less')
    .default(PARTITIONS)
    .describe(
      'Partitions of each topic that does not exist yet, up to 256, with either `LOG`. A topic that exists keeps [its number](/docs/operate/scaling.md#partitions)',
    ),
};

/**
 * Reads the number of partitions for new topics.
 * @throws CodedError `config-invalid`
 */
export function readPartitions(env: Record<string, string | undefined>): number {
  return readConfig(z.object(topicsConfig), env).KAFKA_PARTITIONS;
}

export const sharingConfig = {
  SHARED_COMMITS: z
    .enum(['on', 'off'], 'must be on or off')
    .default('on')
    .describe('Whether the steps of a saga [share commits](/docs/operate/serve.md#a-saga-runs-where-it-is-decided)'),
};

export const logLayoutConfig = {
  LOG_LAYOUT: z
    .enum(['stores', 'copies'], 'must be stores or copies')
    .optional()
    .describe(
      'With `stores`, [an event is written once](/docs/operate/serve.md#events-are-written-once). There is no way back. Default: the layout that the data has. For new data it is `stores` under `serve` and `copies` under `start`',
    ),
};

/** @throws CodedError `config-invalid` */
export function readLogLayout(env: Record<string, string | undefined>): 'stores' | 'copies' | undefined {
  return readConfig(z.object(logLayoutConfig), env).LOG_LAYOUT;
}

export const tasksConfig = {
  TASKS: z.enum(['rabbitmq', 'postgres']).default('rabbitmq').describe('Backend of the work queue'),
  TASKS_DATABASE_URL: databaseUrl.optional().describe('With `TASKS=postgres`: the database of the work queue'),
  RABBITMQ_URL: z
    .url({ protocol: /^amqps?$/, error: 'must be an amqp:// or amqps:// URL' })
    .optional()
    .describe('With `TASKS=rabbitmq`: broker, user, password and virtual host'),
  RABBITMQ_CA_FILE: file.optional().describe("Certificate of the authority that signed the broker's (PEM)"),
};

export type ProcessConfig = Settings<typeof processConfig>;
export type PeersConfig = Settings<typeof peersConfig>;
export type LogConfig = Settings<typeof logConfig>;
export type TopicsConfig = Settings<typeof topicsConfig>;
export type TasksConfig = Settings<typeof tasksConfig>;
type Settings<Shape extends z.ZodRawShape> = z.infer<z.ZodObject<Shape>>;

/** Returns the variable that says where another service listens: `INVENTORY_URL` for `inventory`. */
export function peerVariable(service: string): string {
  return toVariable(service, 'URL');
}

/**
 * Returns a setting that another setting makes required.
 * @throws CodedError `config-invalid`
 */
export function requireSetting<Name extends string>(
  config: { [name in Name]?: string | undefined },
  name: Name,
): string {
  const value = config[name];
  if (value === undefined) throw configErrors.error('config-invalid', `${name}: is missing`);
  return value;
}

/** Returns the address that a process listens on. */
export function listenHost({ HOST, DUAL_STACK }: Pick<ProcessConfig, 'HOST' | 'DUAL_STACK'>): string {
  return HOST === '0.0.0.0' && DUAL_STACK === 'true' ? '::' : HOST;
}
