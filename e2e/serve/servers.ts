import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { openAuthority, openServerCertificate } from '@tradewind/compose/servers/certificates.ts';
import { postgresAccount } from '@tradewind/start/postgres/binaries.ts';
import { startPostgres, type PostgresServer } from '@tradewind/start/postgres/server.ts';
import { withClient } from '../../test/running-platform.ts';
import { waitUntil } from '../../test/wait-until.ts';

const PASSWORD = 'not-a-secret';
const STATEMENT = / LOG: {2}(statement|execute).*/g;

/** A PostgreSQL as a provider gives it: TLS only, 25 connections, and an owner who can create no database. */
export class ManagedPostgres {
  readonly #logFile: string;
  readonly #folder: string;
  readonly #port: number;
  #server: PostgresServer | undefined;

  constructor(folder: string, port: number) {
    this.#folder = folder;
    this.#port = port;
    this.#logFile = path.join(folder, 'data/log/statements.log');
  }

  /** The superuser's URL, by a Unix socket. */
  get adminUrl(): string {
    return this.#server?.url('postgres') ?? '';
  }

  /** Returns the owner's URL for a database, at the server or at a pooler's port. */
  url(database: string, port = this.#port): string {
    return `postgres://owner:${PASSWORD}@localhost:${port}/${database}?sslmode=verify-full&sslrootcert=${this.#file('ca.crt')}`;
  }

  async start(): Promise<void> {
    mkdirSync(this.#folder, { recursive: true });
    const place = { folder: this.#file('certificates'), now: Date.now() };
    mkdirSync(place.folder, { recursive: true });
    const authority = await openAuthority(place);
    const { certificate, key } = await openServerCertificate(place, 'postgres', { authority, hosts: ['localhost'] });
    this.#write('ca.crt', authority.certificate);
    const settings = {
      listen_addresses: '127.0.0.1',
      max_connections: '25',
      ssl: 'on',
      ssl_cert_file: this.#write('server.crt', certificate),
      ssl_key_file: this.#write('server.key', key),
      hba_file: this.#write('pg_hba.conf', 'local all all trust\nhostssl all owner 127.0.0.1/32 scram-sha-256\n'),
      logging_collector: 'on',
      log_filename: path.basename(this.#logFile),
      track_commit_timestamp: 'on',
      log_min_messages: 'warning',
    };
    this.#server = await startPostgres({ folder: this.#file('data'), port: this.#port, settings, say: console.log });
  }

  async createDatabase(name: string): Promise<void> {
    if ((await this.#run(`select from pg_roles where rolname = 'owner'`)) === 0)
      await this.#run(`create role owner login nocreatedb nocreaterole password '${PASSWORD}'`);
    await this.#run(`create database ${name} owner owner`);
  }

  /** Lists the first line of each statement that the server gets while `during` runs. */
  async listStatements(during: () => Promise<unknown>): Promise<string[]> {
    await this.#logStatements('all');
    const logged = statSync(this.#logFile).size;
    await during();
    const statements = readFileSync(this.#logFile).subarray(logged).toString().match(STATEMENT);
    await this.#logStatements('none');
    return statements ?? [];
  }

  /** Counts the owner's open connections. */
  countConnections(): Promise<number> {
    return this.#run(`select from pg_stat_activity where usename = 'owner'`);
  }

  /** Starts a PgBouncer in transaction mode in front of this server, with TLS on both sides. */
  startPgBouncer(port: number, preparedStatements?: number): Promise<Program> {
    const config = `
      [databases]
      * = host=localhost port=${this.#port}
      [pgbouncer]
      listen_addr = 127.0.0.1
      listen_port = ${port}
      unix_socket_dir =
      pool_mode = transaction
      default_pool_size = 5
      server_round_robin = 1
      server_login_retry = 1
      ${preparedStatements === undefined ? '' : `max_prepared_statements = ${preparedStatements}`}
      auth_type = scram-sha-256
      auth_file = ${this.#write('users.txt', `"owner" "${PASSWORD}"\n`)}
      client_tls_sslmode = require
      client_tls_cert_file = ${this.#file('server.crt')}
      client_tls_key_file = ${this.#file('server.key')}
      server_tls_sslmode = verify-full
      server_tls_ca_file = ${this.#file('ca.crt')}\n`;
    const file = this.#write('pgbouncer.ini', config.replaceAll(/^ +/gm, ''));
    return startProgram(spawn('pgbouncer', ['--quiet', file], { stdio: 'inherit', ...postgresAccount() }), port);
  }

  async stop(): Promise<void> {
    await this.#server?.stop();
  }

  async #logStatements(which: 'all' | 'none'): Promise<void> {
    await this.#run(`alter system set log_statement = '${which}'`);
    await this.#run('select pg_reload_conf()');
  }

  async #run(text: string): Promise<number> {
    return withClient(this.adminUrl, async (client) => (await client.query(text)).rowCount ?? 0);
  }

  #file(name: string): string {
    return path.join(this.#folder, name);
  }

  #write(name: string, content: string): string {
    writeFileSync(this.#file(name), content, { mode: 0o600 });
    const account = postgresAccount();
    if (account) chownSync(this.#file(name), account.uid, account.gid);
    return this.#file(name);
  }
}

export interface Program {
  stop(): Promise<void>;
}

/**
 * Starts an NGINX in front of some ports. It sends no request a second time that a process may have got, so it hides no
 * failure. Each response names the addresses that were tried, in `x-upstream`.
 */
export function startNginx(folder: string, port: number, upstreams: number[]): Promise<Program> {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    path.join(folder, 'nginx.conf'),
    `daemon off; pid nginx.pid; error_log error.log; worker_rlimit_nofile 16384; events { worker_connections 16384; }
    http {
      access_log off; ${temporary.join(' ')}
      upstream hotel { ${upstreams.map((each) => `server 127.0.0.1:${each} max_fails=0;`).join(' ')} keepalive 16; }
      server {
        listen 127.0.0.1:${port};
        add_header x-upstream $upstream_addr always;
        location / { proxy_pass http://hotel; proxy_http_version 1.1; proxy_set_header Connection ""; }
      }
    }`,
  );
  return startProgram(
    spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'error.log'], { stdio: 'inherit' }),
    port,
  );
}

async function startProgram(child: ChildProcess, port: number): Promise<Program> {
  await once(child, 'spawn');
  const accepts = () =>
    new Promise<boolean>((resolve) => {
      const socket = connect(port, '127.0.0.1', () => resolve(Boolean(socket.destroy())));
      socket.on('error', () => resolve(false));
    });
  await waitUntil(`${child.spawnfile} listens`, accepts, { withinMs: 10_000 });
  return {
    async stop() {
      // At SIGTERM, PgBouncer would wait for its clients.
      if (child.kill(child.spawnfile === 'nginx' ? 'SIGTERM' : 'SIGQUIT')) await once(child, 'exit');
    },
  };
}
