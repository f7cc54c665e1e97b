import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../kubectl.ts';
import { takeLease } from '../kubectl/lease.ts';

const POLL_MS = 2_000;

/** How long work on databases reports to its user, and is interrupted. */
export interface Work {
  signal: AbortSignal;
  /** Prints a line that stays. */
  say(line: string): void;
  /** Replaces the line of progress. */
  show(line: string): void;
}

/** Waits until `lookUp` returns no further state to show. There is no time limit, since the work grows with the data. */
export async function showUntilDone({ signal, show }: Work, lookUp: () => Promise<string | undefined>): Promise<void> {
  const begun = performance.now();
  for (let state = await lookUp(); state !== undefined; state = await lookUp()) {
    show(`${state}, ${Math.round((performance.now() - begun) / 1_000)} s`);
    await sleep(POLL_MS, undefined, { signal });
  }
}

/** Runs `act` under the Lease `restore`, since scratch clusters and unfinished copies have fixed names. */
export async function runAlone<Result>(
  cluster: Cluster,
  { signal, say }: Work,
  act: () => Promise<Result>,
): Promise<Result> {
  const onWait = (seconds: number) =>
    say(`An earlier command seems to have died. This one takes over in ${seconds} s.`);
  const lease = await takeLease(cluster, 'restore', { signal, onWait });
  if ('holder' in lease)
    throw new Error(`another command restores or copies databases here (${lease.holder}); wait until it has ended`);
  try {
    return await act();
  } finally {
    await lease.release();
  }
}
