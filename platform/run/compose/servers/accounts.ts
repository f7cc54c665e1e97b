import { createHash, pbkdf2Sync, createHmac, randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { System } from '@tradewind/core/systems/system.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { writeFileAtomically } from '../../os/atomic-write.ts';

export type ServerName = 'kafka' | 'rabbitmq' | 'postgres';

/** An external consumer, in any language, that may read these topics in consumer groups named after it. */
export interface Listener {
  name: string;
  topics: string[];
}

export type ServedSystem = System & { listeners?: readonly Listener[] };

/**
 * Names that a service may not have: it would get an administrator's rights, or clash with a name that a server
 * reserves.
 */
export const NAMES_OF_SERVERS = ['admin', 'broker', 'postgres', 'public', 'none'];

/**
 * Returns the users of the servers: the services and listeners, `operator` for the command line and the console,
 * `ledger` to read only, and `admin` to set things up.
 * @throws CodedError `declaration-invalid`
 */
export function userNamesOf({ services, listeners = [] }: ServedSystem): string[] {
  const names = services.map(({ name }) => name);
  const taken = names.find((name) => NAMES_OF_SERVERS.includes(name));
  if (taken) refuseDeclaration(`the servers need the user name ${taken} for themselves: rename that service`);
  return [...names, ...listeners.map(({ name }) => name), 'operator', 'ledger', 'admin'];
}

/** Gives the password of a user on a server. */
export type Passwords = (server: ServerName, user: string) => string;

const SERVERS: ServerName[] = ['kafka', 'rabbitmq', 'postgres'];
const BYTES = 24;

/** Reads the passwords in a folder; generates missing ones, readable for the owner only. */
export function openPasswords(folder: string, users: string[]): Passwords {
  const file = path.join(folder, 'passwords.json');
  const kept = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>) : {};
  const names = SERVERS.flatMap((server) => users.map((user) => `${server}/${user}`));
  // The password of a removed service is kept, since PostgreSQL keeps its role in case the service returns.
  const all = {
    ...kept,
    ...Object.fromEntries(names.map((name) => [name, kept[name] ?? randomBytes(BYTES).toString('hex')])),
  };
  const text = `${JSON.stringify(all, null, 2)}\n`;
  if (JSON.stringify(kept) !== JSON.stringify(all)) writeFileAtomically(file, text, 0o600);
  return (server, user) => all[`${server}/${user}`] ?? '';
}

/** Converts a user's name into a PostgreSQL role name, which must be an identifier. */
export function postgresRole(user: string): string {
  return user.replaceAll('-', '_');
}

/** Derives a hash's salt from the password, so that generated files change only when passwords do. */
function deriveSalt(password: string, purpose: string, bytes: number): Buffer {
  return createHash('sha256').update(`${purpose}:${password}`).digest().subarray(0, bytes);
}

/** Hashes a password as RabbitMQ stores it: four bytes of salt, then the SHA-256 of salt and password, in base64. */
export function hashRabbitPassword(password: string): string {
  const salt = deriveSalt(password, 'rabbitmq', 4);
  return Buffer.concat([salt, createHash('sha256').update(salt).update(password).digest()]).toString('base64');
}

const ITERATIONS = 4_096;

/** Builds a SCRAM-SHA-256 verifier (RFC 5803), which PostgreSQL's statements accept in place of a password. */
export function createScramVerifier(password: string): string {
  const salt = deriveSalt(password, 'postgres', 16);
  const salted = pbkdf2Sync(password, salt, ITERATIONS, 32, 'sha256');
  const keyed = (words: string) => createHmac('sha256', salted).update(words).digest();
  const stored = createHash('sha256').update(keyed('Client Key')).digest('base64');
  return `SCRAM-SHA-256$${ITERATIONS}:${salt.toString('base64')}$${stored}:${keyed('Server Key').toString('base64')}`;
}
