import { setTimeout as sleep } from 'node:timers/promises';
import { Clients, now, type Answer } from './load.ts';
import { ANONYMOUS_PATH } from './proxies/gateway.ts';
import type { Proxy, StartProxy } from './proxies/proxy.ts';
import { startReplicas, type Behaviour, type Replica } from './upstream/replica.ts';

/** A proxy before replicas of its own, and its clients. */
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

/** Three replicas behind the proxy, after some requests: a fresh process is slow. */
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

/** Stands before any of them begins, so that a failure ends all processes. */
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

/** Resolves when the proxy gives requests to so many of its replicas. The gateway takes new addresses with the next request. */
export async function untilActive({ name, proxy, clients }: Standing, count: number): Promise<void> {
  for (const until = now() + ACTIVE_WITHIN_MS; (await proxy.active()) !== count; await sleep(50)) {
    await clients.send(anonymous());
    if (now() > until) throw new Error(`${name} did not have ${count} active replicas within ${ACTIVE_WITHIN_MS} ms`);
  }
}

/** Starts a successor of a replica. @param signal SIGTERM for one that is well */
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
  /** From the fault to the last request that was sent to the replica; 0 where none was. */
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
