import { randomUUID } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';

type Work<Result> = (url: string) => Promise<Result>;

/** Runs `work` on a new database, which is then deleted: on the server of `TEST_DATABASE_URL`, or else on one of its own. */
export function withScratchDatabase<Result>(work: Work<Result>): Promise<Result> {
  const server = process.env['TEST_DATABASE_URL'];
  return server ? onGivenServer(server, work) : onOwnServer(work);
}

async function onGivenServer<Result>(server: string, work: Work<Result>): Promise<Result> {
  const name = `tradewind_test_${randomUUID().replaceAll('-', '')}`;
  const client = new PostgresClient({ url: server, queryTimeoutMs: 0 });
  await client.connect();
  try {
    await client.query(`create database ${name}`);
    const { href } = Object.assign(new URL(server), { pathname: name });
    return await work(href).finally(() => client.query(`drop database ${name} with (force)`));
  } finally {
    await client.end();
  }
}

async function onOwnServer<Result>(work: Work<Result>): Promise<Result> {
  const { startPostgres } = await import('@tradewind/run/start/postgres/server.ts');
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-'));
  // Under root, the server runs as another user.
  chmodSync(folder, 0o711);
  try {
    const server = await startPostgres({
      folder: path.join(folder, 'data'),
      settings: { fsync: 'off' },
      say: () => undefined,
    });
    return await work(server.url('postgres')).finally(() => server.stop());
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
