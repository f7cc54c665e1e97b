import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { hideCredentials } from '@tradewind/chassis/private-texts.ts';
import { CodedError } from '@tradewind/messages/errors.ts';

/** The errors that a restart does not fix: settings, credentials, a database or a port that is taken. */
const PERMANENT_ERRORS = [
  'config-invalid',
  'issuer-key-unreadable',
  'server-refused',
  'database-taken',
  'data-orphaned',
  'port-in-use',
  'port-refused',
  'log-credentials-refused',
  'log-forbidden',
  'log-unsupported',
  'tasks-credentials-refused',
  'tasks-forbidden',
];

/** Ends this process with one line on standard error: exit code 2 if a restart would not help, otherwise 1. */
export function exitWithError(name: string, error: unknown, place?: string): never {
  const message = `${place ? `${place}: ` : ''}${errorMessage(error)}`;
  process.stderr.write(`${name}: ${hideCredentials(message).replaceAll('\n', '; ')}\n`);
  process.exit(error instanceof CodedError && PERMANENT_ERRORS.includes(error.code) ? 2 : 1);
}
