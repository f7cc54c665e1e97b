import { configErrors, count, readConfig } from '@tradewind/chassis/config.ts';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { databaseConfig, sharingConfig } from '@tradewind/host/config.ts';
import { z } from 'zod';
import { embeddedDatabasesOf } from '../databases.ts';
import type { Environment } from '../local-config.ts';

const { DATABASE_URL: databaseUrl } = databaseConfig;

/** The variables of a system on one database, for its processes and for the command line. */
export const oneDatabaseConfig = {
  DATABASE_URL: databaseUrl.describe(
    'The one database, which the user owns. It may be behind a pooler in transaction mode. Add `?sslmode=verify-full&sslrootcert=FILE` for TLS',
  ),
  DATABASE_DIRECT_URL: databaseUrl
    .optional()
    .describe(
      'The same database without a pooler, or through a pooler in session mode, for `LISTEN` and migrations. Default: `DATABASE_URL`',
    ),
  DATABASE_CONNECTIONS: count
    .min(2, 'must be from 2 to 100')
    .max(100, 'must be from 2 to 100')
    .default(6)
    .describe(
      'Connections that a process keeps, from 2 to 100, whatever the number of services. One connection is for `LISTEN`',
    ),
  DATABASE_SCHEMA: z
    .string()
    .regex(/^(?!pg_|public$)[a-z][a-z0-9]*(_[a-z0-9]+)*$/, 'must be a name such as my_shop, and not public')
    .max(24, 'must have 24 characters or fewer')
    .default('tradewind')
    .describe("Schema of the platform's own tables, and the beginning of the name of each service's schema"),
  ...sharingConfig,
  PERSONAL_KEYS_IN_DATABASE: z
    .enum(['true', 'false'], 'must be true or false')
    .default('false')
    .describe(
      'Keep the keys of personal fields in the database, in place of `PERSONAL_KEYS_URL`. Every backup then has the keys of people who are erased later',
    ),
};

export type OneDatabaseConfig = z.infer<z.ZodObject<typeof oneDatabaseConfig>>;

/** PostgreSQL cuts names after 63 bytes, and the longest of a service's further schemas ends in `__parking`. */
const MAX_SCHEMA_LENGTH = 63 - '__parking'.length;

/** @throws CodedError `config-invalid` */
export function readOneDatabaseConfig(system: System, env: Environment): OneDatabaseConfig {
  const config = readConfig(z.object(oneDatabaseConfig), env);
  const long = embeddedDatabasesOf(system).find((name) => schemaFor(config, name).length > MAX_SCHEMA_LENGTH);
  if (long === undefined) return config;
  throw configErrors.error(
    'config-invalid',
    `DATABASE_SCHEMA: the schema ${schemaFor(config, long)} would have more than ${MAX_SCHEMA_LENGTH} characters`,
  );
}

/** Returns the schema that stands for one of a system's databases. */
export function schemaFor({ DATABASE_SCHEMA }: Pick<OneDatabaseConfig, 'DATABASE_SCHEMA'>, database: string): string {
  return `${DATABASE_SCHEMA}_${database}`;
}

/**
 * Reads the URL for a connection of its own to one of a system's databases, without the system's declaration.
 * @throws CodedError `config-invalid`
 */
export function readSchemaUrl(env: Environment, database: string): string {
  const config = readConfig(z.object(oneDatabaseConfig), env);
  return inSchema(config.DATABASE_DIRECT_URL ?? config.DATABASE_URL, schemaFor(config, database));
}

/** Returns the URL for a connection of its own to the platform's schema. */
export function platformUrlOf(config: OneDatabaseConfig): string {
  return inSchema(config.DATABASE_DIRECT_URL ?? config.DATABASE_URL, config.DATABASE_SCHEMA);
}
