import { fork } from 'node:child_process';
import path from 'node:path';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { ANONYMOUS_PATH } from './gateway.ts';
import { ask, end, nodeFlags, waitUntilServing, type Proxy, type ProxyOptions } from './proxy.ts';

export const EXPRESS = 'Express 5 with http-proxy-middleware';
export const BARE = 'node:http with undici alone';

/** Express 5 with http-proxy-middleware, and the same checks as the gateway. */
export const startExpress = (options: ProxyOptions): Promise<Proxy> => startNode('express', options);

/** Starts the minimal proxy, which shows what Node and undici alone cost. */
export const startBare = (options: ProxyOptions): Promise<Proxy> => startNode('bare', options);

/** Starts a proxy on Node that knows nothing of the replicas' health. */
async function startNode(name: 'express' | 'bare', { replicas, folder, preload }: ProxyOptions): Promise<Proxy> {
  const [port = 0] = await findFreePorts(1);
  const main = path.join(import.meta.dirname, '..', name, 'main.ts');
  const child = fork(main, [String(port), folder, ...replicas.map((each) => each.origin)], {
    execArgv: nodeFlags(preload),
    env: { PATH: process.env['PATH'], NODE_ENV: 'production' },
  });
  const origin = `http://127.0.0.1:${port}`;
  await waitUntilServing(child, origin + ANONYMOUS_PATH, name);
  return {
    origin,
    pid: child.pid ?? 0,
    active: () => Promise.resolve(replicas.length),
    lastLost: () => Promise.resolve(undefined),
    ask: (message) => ask(child, message),
    stop: () => end(child),
  };
}
