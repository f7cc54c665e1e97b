import { chownSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { postgresAccount } from '@tradewind/run/start/postgres/binaries.ts';
import { startPostgres } from '@tradewind/run/start/postgres/server.ts';
import { certified } from '../fixtures/self-signed.ts';
import { configure, sql } from '../harness/database.ts';
import type { Bed } from './bed.ts';
import { createOwnedDatabase, OWNER } from './postgres.ts';
import { startPgBouncer } from './proxies.ts';

const STATEMENT = / LOG: {2}(statement|execute).*/g;

/** Starts a PostgreSQL as a provider gives it: TLS only, 25 connections, and an owner who can create no database. */
export async function startManagedPostgres(bed: Bed) {
  const [{ ca, cert, key }, [port]] = [await certified('localhost'), await findFreePorts(1)];
  const caFile = writePrivate(bed, 'authority.crt', ca);
  const logFile = path.join(bed.folder, 'postgres/log/statements.log');
  const settings = {
    listen_addresses: '127.0.0.1',
    max_connections: '25',
    ssl: 'on',
    ssl_cert_file: writePrivate(bed, 'server.crt', cert),
    ssl_key_file: writePrivate(bed, 'server.key', key),
    hba_file: writePrivate(bed, 'pg_hba.conf', 'local all all trust\nhostssl all owner 127.0.0.1/32 scram-sha-256\n'),
    logging_collector: 'on',
    log_filename: path.basename(logFile),
    track_commit_timestamp: 'on',
    log_min_messages: 'warning',
  };
  const start = () => startPostgres({ folder: path.join(bed.folder, 'postgres'), port, settings, say: console.log });
  let server = await start();
  bed.defer(() => server.stop());
  await createOwnedDatabase(server);
  const admin = server.url('postgres');
  const url = `postgres://owner:${OWNER.password}@localhost:${port}/app?sslmode=verify-full&sslrootcert=${caFile}`;
  return {
    url,
    async restart() {
      await server.stop();
      server = await start();
    },
    countConnections: async () => (await sql(admin, `select from pg_stat_activity where usename = 'owner'`)).length,
    /** Lists the first line of each statement that the server gets while `during` runs. */
    async listStatements(during: () => Promise<unknown>): Promise<string[]> {
      await configure(admin, 'log_statement', 'all');
      const logged = statSync(logFile).size;
      await during();
      const statements = readFileSync(logFile).subarray(logged).toString().match(STATEMENT);
      await configure(admin, 'log_statement', 'none');
      return statements ?? [];
    },
    /** Starts a PgBouncer in front of the server, with TLS on both sides. @returns the URL that leads through it */
    startPooler: (more: Record<string, number>) =>
      startPgBouncer(bed, url, {
        default_pool_size: 5,
        server_round_robin: 1,
        server_login_retry: 1,
        auth_type: 'scram-sha-256',
        auth_file: writePrivate(bed, 'users.txt', `"owner" "${OWNER.password}"\n`),
        client_tls_sslmode: 'require',
        client_tls_cert_file: settings.ssl_cert_file,
        client_tls_key_file: settings.ssl_key_file,
        server_tls_sslmode: 'verify-ca',
        server_tls_ca_file: caFile,
        ...more,
      }),
  };
}

/** Writes a file that only PostgreSQL's user can read. @returns its path */
function writePrivate({ folder }: Bed, name: string, content: string): string {
  const [file, account] = [path.join(folder, name), postgresAccount()];
  writeFileSync(file, content, { mode: 0o600 });
  if (account) chownSync(file, account.uid, account.gid);
  return file;
}
