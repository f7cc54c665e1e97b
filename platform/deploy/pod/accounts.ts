import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { exitWithError } from '@tradewind/host/exit-with-error.ts';
import {
  AccountsRefused,
  createPostgresAccounts,
  createRabbitAccounts,
  type PostgresAccounts,
  type RabbitAccounts,
} from './create-accounts.ts';

const WITHIN_MS = 600_000;
const RETRY_MS = 2_000;

// The entry point of the Job that creates the accounts of a release: `accounts.ts FOLDER`. ACCOUNTS says what to
// create, and the folder has each password as `SERVER/USER`.
const [, , folder = ''] = process.argv;
// The servers' start scripts also drop the line break at the end of a password's file.
const passwordsOf = (server: string) => (user: string) =>
  readFileSync(path.join(folder, server, user), 'utf8').replace(/\n$/, '');
process.once('SIGTERM', () => process.exit(1)); // A container's first process ignores a signal without a handler.

try {
  const { postgres, rabbitmq } = JSON.parse(process.env.ACCOUNTS ?? '') as {
    postgres?: PostgresAccounts & { host: string; port: number; caSecret?: string };
    rabbitmq?: RabbitAccounts & { host: string };
  };
  if (postgres)
    await waitFor('PostgreSQL', () => {
      const passwordOf = passwordsOf('postgres');
      const authority = postgres.caSecret ? `&sslrootcert=${folder}/postgres/ca.crt` : '';
      const url = `postgres://postgres:${encodeURIComponent(passwordOf('admin'))}@${postgres.host}:${postgres.port}/postgres?sslmode=verify-full${authority}`;
      return createPostgresAccounts(url, postgres, (role) => passwordOf(role.replaceAll('_', '-')));
    });
  if (rabbitmq)
    await waitFor('RabbitMQ', () =>
      createRabbitAccounts(`https://${rabbitmq.host}:15671`, rabbitmq, passwordsOf('rabbitmq')),
    );
} catch (error) {
  exitWithError('accounts', error);
}

/** Repeats `work` while a server starts, or has not yet read its new certificate or its administrator's new password. */
async function waitFor(server: string, work: () => Promise<void>): Promise<void> {
  let said = '';
  for (const end = Date.now() + WITHIN_MS; ; await sleep(RETRY_MS)) {
    try {
      return await work();
    } catch (error) {
      if (error instanceof AccountsRefused || Date.now() > end) throw error;
      const line = `Waiting for ${server}: ${errorMessage((error as Error).cause ?? error)}\n`;
      if (line !== said) process.stderr.write(line);
      said = line;
    }
  }
}
