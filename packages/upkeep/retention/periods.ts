import { isLonger, timesOf } from '@tradewind/core/retention/period.ts';
import { describePending, type Grace } from '@tradewind/core/retention/runtime/grace.ts';
import { planPeriod, startedPeriod } from '@tradewind/core/retention/runtime/periods.ts';
import { listRunning } from '@tradewind/core/retention/runtime/processes.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Blocker } from './blockers.ts';
import type { Keeper, RetentionJob } from './job.ts';

/** Finds a service that keeps its data for longer than the job would, as after an edit that is not released. It also updates each `lasting`. */
export async function findLongerPeriods(
  { system: { retention } }: RetentionJob,
  keepers: Keeper[],
): Promise<Blocker[]> {
  const causes: string[] = [];
  for (const keeper of keepers.filter(({ isAbandoned }) => !isAbandoned)) {
    const { service, store } = keeper;
    const { data: started } = await startedPeriod.read(store);
    const running = await listRunning(store, await store.readClock());
    keeper.lasting = running.flatMap(({ lasting }) => lasting);
    const longer = running.find(({ period }) => isLonger(period, retention));
    if (isLonger(started, retention))
      causes.push(
        `${service} has last started with ${started ?? 'no retention'}, and not with ${retention}: release that first.`,
      );
    if (longer)
      causes.push(
        `A process of ${service} runs with ${longer.period ?? 'no retention'}, and not with ${retention}: finish the rollout. If that process was killed, it counts until ${new Date(longer.until).toISOString()}.`,
      );
  }
  return causes.slice(0, 1).map((why) => ({ since: 0, why }));
}

/**
 * Finds the wait of a new or shorter period, during which the former one holds. It begins the wait in a store that no start has
 * told of the period, and with `confirms` it ends the wait.
 */
export async function findPendingPeriod(
  { system: { retention }, runtime }: RetentionJob,
  keepers: Keeper[],
  { now, dryRun, confirms }: { now: number; dryRun?: boolean | undefined; confirms?: boolean | undefined },
): Promise<Blocker[]> {
  const waits: Grace[] = [];
  for (const { store, isAbandoned } of keepers)
    await retryOnConflict(runtime, async () => {
      const { started, grace, save } = await planPeriod(store, retention, now);
      // A checkout with another period than the release has must not change what the release waits for.
      const isReleased = isAbandoned || started === retention;
      const state = confirms && isReleased ? { inForce: retention } : grace;
      if (isReleased && !dryRun) await save(state);
      if (state.pending && (isReleased || !dryRun)) waits.push(state);
    });
  const [last] = waits.flatMap(({ pending }) => pending ?? []).sort((a, b) => b.until - a.until);
  const since = Math.max(0, now - Math.max(...waits.map(({ inForce }) => timesOf(inForce).periodMs)));
  return last ? [{ since, why: describePending(last), until: last.until }] : [];
}
