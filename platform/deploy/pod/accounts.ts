import { readFileSync } from 'node:fs';
import path from 'node:path';
import { exitWithError } from '@tradewind/service-runner/exit-with-error.ts';
import {
  createPostgresAccounts,
  createRabbitAccounts,
  type PostgresAccounts,
  type RabbitAccounts,
} from './create-accounts.ts';

// The entry point of the Job that creates the accounts of a release that is part of another system: `accounts.ts
// FOLDER`. ACCOUNTS says what to create, and the folder has each password as `SERVER/USER`.
const [, , folder = ''] = process.argv;
const passwordsOf = (server: string) => (user: string) => readFileSync(path.join(folder, server, user), 'utf8');

try {
  const { postgres, rabbitmq } = JSON.parse(process.env.ACCOUNTS ?? '') as {
    postgres?: PostgresAccounts & { host: string; port: number };
    rabbitmq?: RabbitAccounts & { host: string };
  };
  if (postgres) {
    const passwordOf = passwordsOf('postgres');
    const url = `postgres://postgres:${encodeURIComponent(passwordOf('admin'))}@${postgres.host}:${postgres.port}/postgres?sslmode=verify-full`;
    await createPostgresAccounts(url, postgres, (role) => passwordOf(role.replaceAll('_', '-')));
  }
  if (rabbitmq) await createRabbitAccounts(`https://${rabbitmq.host}:15671`, rabbitmq, passwordsOf('rabbitmq'));
} catch (error) {
  exitWithError('accounts', error);
}
