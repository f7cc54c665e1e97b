import type { ChildProcess, Serializable } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Replica } from '../upstream/replica.ts';

export interface ProxyOptions {
  replicas: Replica[];
  /** An existing folder for the proxy's files. */
  folder: string;
  /** Turns on a concurrency limit. The value is a replica's capacity, for a proxy that has to be told it. */
  capacity?: number;
  /** Whether to record the data for `lastLost`, which costs a little. */
  watched?: boolean;
  balancing?: 'round-robin' | 'least-connections' | 'ip-hash';
  /** URL of a module that a proxy on Node loads first. */
  preload?: string;
}

/** A proxy in front of the replicas, in its own process. */
export interface Proxy {
  origin: string;
  pid: number;
  /** Gives the proxy the replicas' current addresses. Missing if the proxy cannot change them while it runs. */
  renew?(): void;
  /** How many replicas get requests, as the proxy sees it. */
  active(): Promise<number>;
  /** When a request was last sent to this replica and not answered by it, in epoch ms. Undefined where there was none. */
  lastLost(replica: Replica, since: number): Promise<number | undefined>;
  /** Sends a message to the module that was preloaded, and resolves with its answer. */
  ask?(message: Serializable): Promise<unknown>;
  stop(): Promise<void>;
}

export type StartProxy = (options: ProxyOptions) => Promise<Proxy>;

const READY_WITHIN_MS = 15_000;

/** Resolves when the proxy passes requests on. @throws Error when it ends, or does not answer in time */
export async function waitUntilServing(child: ChildProcess, url: string, name: string): Promise<void> {
  for (const until = performance.now() + READY_WITHIN_MS; performance.now() < until; await sleep(20)) {
    if (child.exitCode !== null || child.signalCode !== null) throw new Error(`${name} did not start`);
    const status = await fetch(url).then(
      (answer) => answer.arrayBuffer().then(() => answer.status),
      () => 0,
    );
    if (status === 200) return;
  }
  child.kill('SIGKILL');
  throw new Error(`${name} did not answer within ${READY_WITHIN_MS / 1_000} s`);
}

export async function ask(child: ChildProcess, message: Serializable): Promise<unknown> {
  child.send(message);
  const [answer] = (await once(child, 'message')) as unknown[];
  return answer;
}

/** Returns the flags for a proxy on Node, which give it the same young generation as the gateway has in its image. */
export function nodeFlags(preload: string | undefined): string[] {
  return ['--max-semi-space-size=6', ...(preload === undefined ? [] : ['--import', preload])];
}

export async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, 'exit');
  child.kill('SIGKILL');
  await exited;
}
