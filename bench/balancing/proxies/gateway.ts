import { fork, type ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { Replica } from '../upstream/replica.ts';
import { ask, end, nodeFlags, waitUntilServing, type Proxy, type ProxyOptions } from './proxy.ts';

const ROOT = path.join(import.meta.dirname, '../../..');
const MAIN = 'services/gateway/main.ts';
const WATCH = path.join(import.meta.dirname, 'watch-requests.ts');
const SERVICES = ['ORDERS', 'CUSTOMERS', 'INVENTORY', 'PAYMENTS', 'NOTIFICATIONS', 'ORDER_HISTORY'] as const;
type ServiceVariable = `${(typeof SERVICES)[number]}_URL`;

/** A path that the gateway forwards to a service (inventory) without authentication. */
export const ANONYMOUS_PATH = '/products';

export interface GatewayOptions extends ProxyOptions {
  /** Services that have replicas of their own. */
  others?: Partial<Record<ServiceVariable, Replica[]>>;
  /** More environment variables. */
  settings?: Record<string, string>;
  /** The checkout whose gateway runs. Default: this one. */
  root?: string;
}

/** Starts the gateway as it is released. */
export async function startGateway({ replicas, others = {}, ...options }: GatewayOptions): Promise<Proxy> {
  const [port = 0, adminPort = 0] = await findFreePorts(2);
  const addresses = path.join(options.folder, `replicas-${port}`);
  const renew = () => writeFileSync(addresses, listOrigins(replicas, '\n'));
  renew();
  const own = Object.entries(others).map(([name, each]) => [name, listOrigins(each, ',')]);
  const limit = options.capacity === undefined ? {} : { SERVICE_IN_FLIGHT: 'adaptive' };
  const settings = { ...Object.fromEntries(own), ...limit, ...options.settings };
  const child = forkGateway({ ...options, port, adminPort, service: `file:${addresses}`, settings });
  const origin = `http://127.0.0.1:${port}`;
  await waitUntilServing(child, origin + ANONYMOUS_PATH, 'the gateway');
  return {
    origin,
    pid: child.pid ?? 0,
    renew,
    async active() {
      const metrics = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text();
      return metrics.match(/^balancer_endpoint_active\{.*service="inventory".*\} 1$/gm)?.length ?? 0;
    },
    async lastLost({ origin: replica }) {
      const { at } = (await ask(child, { lastSentTo: replica })) as { at?: number };
      return at;
    },
    ask: (message) => ask(child, message),
    stop: () => end(child),
  };
}

const listOrigins = (replicas: Replica[], separator: string) => replicas.map(({ origin }) => origin).join(separator);

export interface GatewayProcessOptions extends Pick<
  GatewayOptions,
  'folder' | 'balancing' | 'watched' | 'preload' | 'root'
> {
  port: number;
  adminPort: number;
  /** Addresses of every service. */
  service: string;
  settings?: Record<string, string>;
}

/** Starts a gateway process with raised rate limits, since one process sends all requests here. */
export function forkGateway(options: GatewayProcessOptions): ChildProcess {
  const { port, adminPort, folder, service, balancing = 'round-robin', settings = {} } = options;
  return fork(path.join(options.root ?? ROOT, MAIN), {
    execArgv: nodeFlags(options.watched ? WATCH : options.preload),
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    env: {
      PATH: process.env['PATH'],
      ...Object.fromEntries(SERVICES.map((name) => [`${name}_URL`, service])),
      PORT: String(port),
      ADMIN_PORT: String(adminPort),
      LOG_LEVEL: 'error',
      BALANCING: balancing,
      TRUSTED_PROXIES: 'loopback',
      TOKENS_ISSUER: 'bench',
      TOKENS_AUDIENCE: 'tradewind',
      TOKENS_JWKS_FILE: path.join(folder, 'keys.json'),
      RATE_PER_SECOND: '1000000',
      RATE_BURST: '1000000',
      ...settings,
    },
  });
}
