import { setTimeout as sleep } from 'node:timers/promises';
import { Clients, now, type Answer } from './load.ts';
import { ANONYMOUS_PATH } from './proxies/gateway.ts';
import type { Proxy, StartProxy } from './proxies/proxy.ts';
import { startReplicas, type Behaviour, type Replica } from './upstream/replica.ts';

/** A running proxy with its own replicas and its clients. */
export interface Standing {
  name: string;
  replicas: Replica[];
  proxy: Proxy;
  clients: Clients;
  stop(): Promise<void>;
}

export interface StandingOptions {
  name: string;
  start: StartProxy;
  folder: string;
  behaviour: Behaviour;
  capacity?: number;
  watched?: boolean;
  preload?: string;
  balancing?: 'round-robin' | 'least-connections' | 'ip-hash';
}

const WARM_UP = 2_000;
export const anonymous = () => ({ path: ANONYMOUS_PATH });

/** Starts three replicas behind the proxy, and warms them up, since a fresh process is slow. */
export async function stand({ name, start, behaviour, ...options }: StandingOptions): Promise<Standing> {
  const replicas = await startReplicas(3, behaviour);
  const proxy = await start({ ...options, replicas });
  const clients = new Clients(proxy.origin);
  await clients.sendInTurns(16, WARM_UP, anonymous);
  return {
    name,
    replicas,
    proxy,
    clients,
    async stop() {
      await clients.close();
      await proxy.stop();
      await Promise.all(replicas.map((replica) => replica.stop()));
    },
  };
}

/** Starts all sides before `use` runs, and ends all their processes even after a failure. */
export async function withStanding<T>(sides: StandingOptions[], use: (sides: Standing[]) => Promise<T>): Promise<T> {
  const standing: Standing[] = [];
  try {
    for (const side of sides) standing.push(await stand(side));
    return await use(standing);
  } finally {
    for (const side of standing) await side.stop();
  }
}

const ACTIVE_WITHIN_MS = 60_000;

/**
 * Resolves when the proxy has this many active replicas. It keeps sending requests meanwhile, since the gateway picks
 * up new addresses only with a request.
 */
export async function untilActive({ name, proxy, clients }: Standing, count: number): Promise<void> {
  for (const until = now() + ACTIVE_WITHIN_MS; (await proxy.active()) !== count; await sleep(50)) {
    await clients.send(anonymous());
    if (now() > until) throw new Error(`${name} did not have ${count} active replicas within ${ACTIVE_WITHIN_MS} ms`);
  }
}

/**
 * Replaces a replica with a new one.
 * @param signal SIGTERM for a healthy one
 */
export async function replace(
  { proxy }: Standing,
  replica: Replica,
  signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL',
): Promise<void> {
  await replica.stop(signal);
  await replica.start(proxy.renew ? 'elsewhere' : 'there');
  proxy.renew?.();
}

export interface Fault {
  /** The time from the fault to the last request that was sent to the replica; 0 if none was. */
  lostMs: number;
  at: number;
  answers: Answer[];
}

/** Makes a replica fail in the middle of a load. */
export async function failUnderLoad(
  { clients, proxy }: Standing,
  replica: Replica,
  {
    signal,
    perSecond,
    beforeMs,
    afterMs,
  }: { signal: 'SIGKILL' | 'SIGSTOP'; perSecond: number; beforeMs: number; afterMs: number },
): Promise<Fault> {
  const load = clients.sendAtRate(perSecond, beforeMs + afterMs, anonymous);
  await sleep(beforeMs);
  const at = await replica.fail(signal);
  const answers = await load;
  const lost = await proxy.lastLost(replica, at);
  return { at, answers, lostMs: lost === undefined ? 0 : Math.max(0, lost - at) };
}
