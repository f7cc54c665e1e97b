import { SharedPool, type SharedPoolOptions } from '@tradewind/chassis/postgres/shared/pool.ts';
import { KEYS_VARIABLE, PERSONAL_KEYS } from '@tradewind/core/privacy/keys/port.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { ConnectionInfo } from '../connection-info.ts';
import { embeddedDatabasesOf } from '../databases.ts';
import type { Environment } from '../local-config.ts';
import { platformUrlOf, schemaFor, type OneDatabaseConfig } from './config.ts';
import { findServedSystem } from './served-system.ts';
import { PlatformSession } from './session.ts';

/** A process's connections to the one database of a system. */
export interface OneDatabase {
  system: System;
  /** Each of the system's databases is a schema, and all their URLs share `pool`. */
  reach: ConnectionInfo & { topology: 'embedded' };
  /** The schema of the platform's own tables. The names of all other schemas begin with it. */
  schema: string;
  /** The URL for a connection of its own to that schema. */
  url: string;
  pool: SharedPool;
  session: PlatformSession;
  close(): Promise<void>;
}

/** Where the keys of personal fields are. */
export type KeysLocation = 'in-database' | { url: string | undefined };

/**
 * Connects a tool to the database on which a system has been served. It creates nothing.
 * @throws CodedError `config-invalid` · `database-taken` · `server-refused` · `server-unreachable`
 */
export async function openOneDatabase(system: System, env: Environment): Promise<OneDatabase> {
  const { config, served } = await findServedSystem(system, env);
  return connect(system, { config, keys: served.hasKeys ? 'in-database' : { url: env[KEYS_VARIABLE] } });
}

export interface ConnectOptions extends Pick<SharedPoolOptions, 'preconditions' | 'onUnprepared' | 'watch'> {
  config: OneDatabaseConfig;
  keys: KeysLocation;
}

/** Opens the pool and the session. */
export async function connect(system: System, { config, keys, ...options }: ConnectOptions): Promise<OneDatabase> {
  const { DATABASE_SCHEMA: schema } = config;
  const url = platformUrlOf(config);
  const session: PlatformSession = new PlatformSession(url, schema, (ms) => pool.cutSilent(ms));
  const pool = new SharedPool({
    ...options,
    url: config.DATABASE_URL,
    sessionUrl: config.DATABASE_DIRECT_URL ?? config.DATABASE_URL,
    connections: config.DATABASE_CONNECTIONS - 1,
    broadcast: (channel, onWakeup) => session.channel(channel, onWakeup),
  });
  // The pool's connections have probably been lost too, and an idle one would not show it.
  session.on('lost', () => pool.renew());
  await session.start();
  const urlOf = (name: string) => pool.urlOf(schemaFor(config, name));
  const databases = Object.fromEntries(embeddedDatabasesOf(system).map((name) => [name, urlOf(name)]));
  const personalKeys = keys === 'in-database' ? urlOf(PERSONAL_KEYS) : keys.url || undefined;
  return {
    system,
    reach: { topology: 'embedded', databases, personalKeys, acknowledgementsUrl: url },
    schema,
    url,
    pool,
    session,
    close: async () => void (await Promise.all([session.close(), pool.close()])),
  };
}
