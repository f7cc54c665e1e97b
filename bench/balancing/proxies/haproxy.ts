import { spawn } from 'node:child_process';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { Replica } from '../upstream/replica.ts';
import { end, waitUntilServing, type Proxy, type ProxyOptions } from './proxy.ts';

const BALANCE = {
  'round-robin': 'balance roundrobin',
  'least-connections': 'balance leastconn',
  'ip-hash': 'balance hdr(x-forwarded-for)\n  hash-type consistent\n  hash-balance-factor 125',
};

/**
 * Starts HAProxy with the same probes as ours. It marks a server down at the first broken connection, and retries
 * whatever it can. `timeout server` is the only way to take a request back from a server that hangs, so it is as short
 * as the responses allow.
 */
export async function startHaproxy({
  replicas,
  folder,
  capacity = 0,
  watched = false,
  balancing = 'round-robin',
}: ProxyOptions): Promise<Proxy> {
  const [port = 0, statsPort = 0] = await findFreePorts(2);
  const file = path.join(folder, `haproxy-${port}.cfg`);
  const log = path.join(folder, `haproxy-${port}.log`);
  writeFileSync(file, configuration(replicas, { port, statsPort, capacity, watched, balance: BALANCE[balancing] }));
  const output = openSync(log, 'a');
  const child = spawn('haproxy', ['-db', '-f', file], { stdio: ['ignore', output, output] });
  const origin = `http://127.0.0.1:${port}`;
  await waitUntilServing(child, origin, 'HAProxy');
  return {
    origin,
    pid: child.pid ?? 0,
    async active() {
      const rows = await (await fetch(`http://127.0.0.1:${statsPort}/;csv`)).text();
      return rows.match(/^service,r\d+,.*,UP,/gm)?.length ?? 0;
    },
    lastLost: (_, since) => Promise.resolve(lastRetried(readFileSync(log, 'utf8'), since)),
    stop: () => end(child),
  };
}

/**
 * Finds the last retried request in the log, whose lines have seconds, ms, time until the request was there, retries
 * and status.
 */
function lastRetried(log: string, since: number): number | undefined {
  const times = [...log.matchAll(/^request (\d+) (\d+) (\d+) \+?(\d+) (-?\d+)$/gm)]
    .filter(([, , , , retries, status]) => Number(retries) > 0 || Number(status) >= 500 || Number(status) < 0)
    .map(([, seconds, ms, idle]) => Number(seconds) * 1_000 + Number(ms) + Number(idle))
    .filter((at) => at >= since);
  return times.length ? Math.max(...times) : undefined;
}

interface Settings {
  port: number;
  statsPort: number;
  capacity: number;
  watched: boolean;
  balance: string;
}

function configuration(replicas: Replica[], { port, statsPort, capacity, watched, balance }: Settings): string {
  return `
global
  nbthread 1
  maxconn 5000
  log stdout format raw local0
defaults
  mode http
  timeout connect 1s
  timeout client 60s
  timeout server 500ms
  timeout check 500ms
  timeout queue 100ms
  retries 3
  option redispatch 1
  retry-on all-retryable-errors
frontend public
  bind 127.0.0.1:${port}
  ${watched ? 'log global\n  log-format "request %Ts %ms %Ti %rc %ST"' : ''}
  default_backend service
frontend statistics
  bind 127.0.0.1:${statsPort}
  stats enable
  stats uri /
backend service
  ${balance}
  option httpchk GET /health/ready
  default-server check inter 250ms fastinter 50ms fall 2 rise 1 observe layer4 error-limit 1 on-error mark-down maxconn ${capacity}
${replicas.map((each) => `  server ${each.name} 127.0.0.1:${each.port}`).join('\n')}
`;
}
