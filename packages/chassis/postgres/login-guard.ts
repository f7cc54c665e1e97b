import type pg from 'pg';
import { parameterOf } from './hosts.ts';
import { UnsafeConnection } from './tls.ts';

const SCRAM = 'scram-sha-256';
const METHODS = ['password', 'md5', 'gss', 'sspi', SCRAM, 'oauth', 'none'];

/**
 * Whether the URL demands that the login is bound to the server's certificate.
 * @throws UnsafeConnection for a value that libpq does not know
 */
export function requiresBinding(url: string): boolean {
  const value = parameterOf(url, 'channel_binding') || 'prefer';
  if (!['disable', 'prefer', 'require'].includes(value))
    throw new UnsafeConnection('channel_binding must be disable, prefer or require');
  return value === 'require';
}

/**
 * Makes a connection obey `channel_binding=require` and `require_auth`, which the driver ignores. Its listeners run before
 * those of the driver, so a server that asks for another method never gets the password.
 * @throws UnsafeConnection for a value that libpq does not know
 */
export function guardLogin(connection: pg.Connection, url: string): void {
  const isBound = requiresBinding(url);
  const allowed = readMethods(parameterOf(url, 'require_auth'));
  if (!isBound && !allowed) return;
  let completed = 'none';
  const refuse = (message: string) => {
    connection.stream.destroy();
    connection.emit('error', new UnsafeConnection(message));
  };
  const check = (method: string, canBind: boolean) => {
    if (allowed?.includes(method) === false) refuse(`require_auth does not allow the server's method, ${method}`);
    else if (isBound && !canBind)
      refuse(`channel_binding=require needs TLS and SCRAM, but the server's method is ${method} without a binding`);
  };
  const checkPassword = (method: string) => () => {
    completed = method;
    check(method, false);
  };
  connection.prependListener('authenticationCleartextPassword', checkPassword('password'));
  connection.prependListener('authenticationMD5Password', checkPassword('md5'));
  connection.prependListener('authenticationSASL', ({ mechanisms }: { mechanisms: string[] }) =>
    check(SCRAM, mechanisms.includes('SCRAM-SHA-256-PLUS')),
  );
  // The driver checks the server's signature in this message. A server that leaves it out has proved nothing.
  connection.prependListener('authenticationSASLFinal', () => (completed = SCRAM));
  connection.prependOnceListener('readyForQuery', () => check(completed, completed === SCRAM));
}

/** Reads a list such as `scram-sha-256,md5`, or one of exclusions such as `!password,!none`. */
function readMethods(list: string | undefined): string[] | undefined {
  if (!list) return undefined;
  const items = list.split(',');
  const excludes = items.every((item) => item.startsWith('!'));
  const named = excludes ? items.map((item) => item.slice(1)) : items;
  if (!named.every((method) => METHODS.includes(method)))
    throw new UnsafeConnection(`require_auth must list some of ${METHODS.join(', ')}, either all or none with "!"`);
  return METHODS.filter((method) => named.includes(method) !== excludes);
}
