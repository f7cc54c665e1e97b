import { setTimeout as sleep } from 'node:timers/promises';
import type { Attempt } from './attempts.ts';
import type { LoadRun } from './load-run.ts';
import type { LoadEvent } from './load-messages.ts';

const INTERVAL_MS = 100;

/** Reports what is new about a load until `over` is aborted. Resolves when everything was reported. */
export async function publishProgress(
  play: Pick<LoadRun, 'attempts' | 'settled' | 'settledAt'>,
  say: (saying: LoadEvent) => void,
  over: AbortSignal,
): Promise<void> {
  const open = new Map<string, Attempt>();
  let [attempts, grown] = [0, 0];
  const look = (): void => {
    for (const attempt of open.values())
      if (attempt.outcome !== 'waiting' && open.delete(attempt.orderId)) say({ type: 'attempt', attempt });
    for (; attempts < play.attempts.length; attempts += 1) {
      const attempt = play.attempts[attempts];
      if (!attempt) continue;
      say({ type: 'attempt', attempt });
      if (attempt.outcome === 'waiting') open.set(attempt.orderId, attempt);
    }
    const at = play.settledAt.at(-1);
    if (at !== undefined && play.settledAt.length > grown) say({ type: 'settled', at, settled: play.settled });
    grown = play.settledAt.length;
  };
  for (; !over.aborted; await sleep(INTERVAL_MS)) look();
  look();
}
