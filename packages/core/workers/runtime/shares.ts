import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { PartContext } from '../../parts/part.ts';
import { ProcessRegistry, type Entries } from '../../parts/runtime/process-registry.ts';
import type { Line } from './lines.ts';

/** How often a process that has a share sends a heartbeat. */
export const RENEW_EVERY_MS = 2_000;
/** After an outage of the database, the other processes have this long to renew their shares. */
const GRACE_MS = 5_000;

/** What one process uses and wants of a worker's limits. */
export interface Share {
  lines: Line[];
}

/** The levels in which the processes of a service share the limits of its workers, by the workers' queues. */
export const shareLevels = new TypedLevels<Entries<Share>>('workerShares', {});

/** Opens the registry of the shares that the processes have of one worker's limits. */
export function openShares({ store, runtime }: Pick<PartContext, 'runtime' | 'store'>, worker: string) {
  const timing = { renewAfterMs: RENEW_EVERY_MS / 2, graceMs: GRACE_MS };
  return new ProcessRegistry<Share>(store, runtime, { levels: shareLevels, key: worker, ...timing });
}

/** Returns the lines of all shares, in an order that is the same for every process. */
export function linesOf(shares: Record<string, Share>): Line[] {
  return Object.entries(shares)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, { lines }]) => lines);
}
