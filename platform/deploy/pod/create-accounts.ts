import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { createScramVerifier, hashRabbitPassword } from '@tradewind/compose/servers/accounts.ts';
import pg from 'pg';
import type { RabbitRights } from '../chart/rights.ts';

const WITHIN_MS = 30_000;

export interface PostgresAccounts {
  /** The role that owns each database. */
  databases: Record<string, string>;
  /** An existing role that may connect to all these databases. */
  reader: string;
}

export type RabbitAccounts = RabbitRights & { vhost: string };

type PasswordOf = (user: string) => string;

/**
 * Adds roles and databases to a running PostgreSQL server, and sets their passwords. It is idempotent.
 * @param url the connection URL of an administrator.
 * @throws Error in one line, before it has changed anything, if one of the databases belongs to another role
 */
export async function createPostgresAccounts(
  url: string,
  { databases, reader }: PostgresAccounts,
  passwordOf: PasswordOf,
): Promise<void> {
  const client = new PostgresClient({ url, queryTimeoutMs: WITHIN_MS });
  await client.connect();
  try {
    const { rows: roles } = await client.query<{ name: string }>('select rolname as name from pg_roles');
    const { rows: present } = await client.query<{ name: string; owner: string }>(
      'select datname as name, pg_get_userbyid(datdba) as owner from pg_database',
    );
    const taken = present.find(({ name, owner }) => Object.hasOwn(databases, name) && databases[name] !== owner);
    if (taken) throw new Error(`the database ${taken.name} belongs to ${taken.owner}: rename your service or port`);
    const quote = pg.escapeIdentifier;
    for (const role of new Set(Object.values(databases))) {
      const verb = roles.some(({ name }) => name === role) ? 'alter' : 'create';
      await client.query(`${verb} role ${quote(role)} login password '${createScramVerifier(passwordOf(role))}'`);
    }
    for (const [database, owner] of Object.entries(databases)) {
      if (!present.some(({ name }) => name === database))
        await client.query(`create database ${quote(database)} owner ${quote(owner)}`);
      await client.query(`revoke connect, temporary on database ${quote(database)} from public`);
      await client.query(`grant connect on database ${quote(database)} to ${quote(reader)}`);
    }
  } finally {
    await client.end();
  }
}

/**
 * Adds users, permissions, exchanges and queues to a running RabbitMQ server through its management API. They survive when the
 * server loads its own definitions at a start.
 * @throws Error in one line
 */
export async function createRabbitAccounts(
  origin: string,
  accounts: RabbitAccounts,
  passwordOf: PasswordOf,
): Promise<void> {
  const inVhost = (all: object[] = []) => all.map((each) => ({ ...each, vhost: accounts.vhost }));
  const definitions = {
    users: accounts.users.map((user) => ({
      ...user,
      password_hash: hashRabbitPassword(passwordOf(user.name)),
      hashing_algorithm: 'rabbit_password_hashing_sha256',
    })),
    permissions: inVhost(accounts.permissions),
    exchanges: inVhost(accounts.exchanges),
    topic_permissions: inVhost(accounts.topic_permissions),
    queues: inVhost(accounts.queues),
    bindings: inVhost(accounts.bindings),
  };
  const answer = await fetch(`${origin}/api/definitions`, {
    method: 'POST',
    headers: { authorization: `Basic ${btoa(`admin:${passwordOf('admin')}`)}`, 'content-type': 'application/json' },
    body: JSON.stringify(definitions),
    signal: AbortSignal.timeout(WITHIN_MS),
  });
  if (!answer.ok) throw new Error(`RabbitMQ refuses the users with ${answer.status}: ${await answer.text()}`);
}
