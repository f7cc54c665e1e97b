import { once } from 'node:events';
import { connect } from 'node:net';
import { Launched } from '@tradewind/run/os/launch.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { postgresAccount } from '@tradewind/run/start/postgres/binaries.ts';
import type { Bed } from './bed.ts';
import { Project } from './project.ts';

/**
 * Starts a PgBouncer in transaction mode.
 * @param url names a database on loopback TCP
 * @returns the URL that leads through the pooler
 */
export async function startPgBouncer(
  bed: Bed,
  url: string,
  settings: Record<string, string | number>,
): Promise<string> {
  const [files, through, [port = 0]] = [new Project(bed, 'pgbouncer'), new URL(url), await findFreePorts(1)];
  const all = {
    listen_addr: '127.0.0.1',
    listen_port: port,
    unix_socket_dir: '',
    pool_mode: 'transaction',
    ...settings,
  };
  // PgBouncer gets an address, since 1.24 may not reach the server by the name `localhost`.
  const server = `* = host=127.0.0.1 port=${through.port} user=${through.username}`;
  const lines = Object.entries(all).map(([name, value]) => `${name} = ${value}`);
  files.write('pgbouncer.ini', ['[databases]', server, '[pgbouncer]', ...lines, ''].join('\n'));
  // PgBouncer refuses to run as root, and at SIGTERM it would wait for its clients.
  const pooler = new Launched('pgbouncer', [files.path('pgbouncer.ini')], { ...postgresAccount() });
  bed.defer(() => pooler.stop('SIGKILL'));
  await pooler.waitUntil('PgBouncer listens', () => accepts(port));
  return Object.assign(through, { port }).href;
}

/**
 * Starts an NGINX in front of some ports. It sends no request a second time that a process may have got, so it hides no
 * failure. Each response names the addresses that were tried, in `x-upstream`.
 * @param settings further directives for its server and its location.
 * @returns its origin
 */
export async function startNginx(
  bed: Bed,
  upstreams: { port: number }[],
  settings = { server: '', location: '' },
): Promise<string> {
  const [files, [port = 0]] = [new Project(bed, 'nginx'), await findFreePorts(1)];
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`);
  files.write(
    'nginx.conf',
    `daemon off; pid nginx.pid; error_log error.log; worker_rlimit_nofile 16384; events { worker_connections 16384; }
    http {
      access_log off; ${temporary.join(' ')}
      upstream system { ${upstreams.map((each) => `server 127.0.0.1:${each.port} max_fails=0;`).join(' ')} keepalive 16; }
      server {
        listen 127.0.0.1:${port}; ${settings.server}
        add_header x-upstream $upstream_addr always;
        location / { proxy_pass http://system; proxy_http_version 1.1; proxy_set_header Connection ""; ${settings.location} }
      }
    }`,
  );
  const nginx = files.launch('nginx', '-p', files.folder, '-c', 'nginx.conf', '-e', 'error.log');
  await nginx.waitUntil('NGINX listens', () => accepts(port));
  return `http://127.0.0.1:${port}`;
}

function accepts(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(Boolean, () => false)
    .finally(() => socket.destroy());
}
