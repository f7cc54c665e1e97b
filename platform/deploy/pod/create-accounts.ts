import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { PERSONAL_KEYS } from '@tradewind/core/privacy/keys/port.ts';
import { createScramVerifier, hashRabbitPassword } from '@tradewind/run/compose/servers/accounts.ts';
import pg from 'pg';
import type { RabbitRights } from '../chart/rights.ts';

const WITHIN_MS = 30_000;
const quote = pg.escapeIdentifier;

/** The error for accounts that no further attempt could create. */
export class AccountsRefused extends Error {}

export interface PostgresAccounts {
  /** The role that owns each database. */
  databases: Record<string, string>;
  /** An existing role that may connect to all these databases. */
  reader: string;
  /** Roles that get a password even if they own no database. */
  roles?: string[];
  /** The only roles that may use the store of personal keys. Without any, that store is left alone. */
  keyHolders?: string[];
}

export type RabbitAccounts = RabbitRights & { vhost: string };

type PasswordOf = (user: string) => string;

/**
 * Adds roles and databases to a running PostgreSQL server, and sets their passwords. It is idempotent.
 * @param url the connection URL of an administrator.
 * @throws AccountsRefused, before it has changed anything, if one of the databases belongs to another role
 */
export async function createPostgresAccounts(
  url: string,
  { databases, reader, roles: further = [], keyHolders = [] }: PostgresAccounts,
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
    if (taken)
      throw new AccountsRefused(`the database ${taken.name} belongs to ${taken.owner}: rename your service or port`);
    for (const role of new Set([...Object.values(databases), ...further])) {
      const verb = roles.some(({ name }) => name === role) ? 'alter' : 'create';
      await client.query(`${verb} role ${quote(role)} login password '${createScramVerifier(passwordOf(role))}'`);
    }
    const keyStore = keyHolders.length > 0 && { [PERSONAL_KEYS]: PERSONAL_KEYS };
    if (keyStore) await setMembers(client, PERSONAL_KEYS, keyHolders);
    for (const [database, owner] of Object.entries({ ...databases, ...keyStore })) {
      if (!present.some(({ name }) => name === database))
        await client.query(`create database ${quote(database)} owner ${quote(owner)}`);
      await client.query(`revoke connect, temporary on database ${quote(database)} from public`);
      await client.query(`grant connect on database ${quote(database)} to ${quote(reader)}`);
    }
  } finally {
    await client.end();
  }
}

/** Creates a role without a login if it is missing, and makes these roles its only members. */
async function setMembers(client: PostgresClient, group: string, members: string[]): Promise<void> {
  const { rowCount } = await client.query('select from pg_roles where rolname = $1', [group]);
  if (rowCount === 0) await client.query(`create role ${quote(group)}`);
  const { rows } = await client.query<{ name: string }>(
    'select pg_get_userbyid(member) as name from pg_auth_members where roleid = $1::regrole',
    [group],
  );
  for (const { name } of rows)
    if (!members.includes(name)) await client.query(`revoke ${quote(group)} from ${quote(name)}`);
  await client.query(`grant ${quote(group)} to ${members.map(quote).join()}`);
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
    vhosts: [{ name: accounts.vhost }],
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
  if (answer.ok) return;
  const Failure = answer.status === 400 ? AccountsRefused : Error;
  throw new Failure(`RabbitMQ refuses the users with ${answer.status}: ${await answer.text()}`);
}
