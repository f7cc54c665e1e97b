import { QUIET_MS, Rest } from '@tradewind/chassis/rest.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { outboxChannel } from '@tradewind/event-store/outbox.ts';
import { timersChannel } from '@tradewind/event-store/postgres/pending-work.ts';
import type { Storage } from './open-storage.ts';
import type { ServiceResources } from './resources.ts';
import { watchForWork } from './watch-for-work.ts';

/** A poll that the look knows nothing of rests only if it is quicker than this, and then while the store has no commits. */
const QUICK_POLL_MS = 1_000;

/**
 * Lets the relay, the timers and the parking lot of a service's process rest while they have no work. Each replica decides by
 * itself, so the leader of a lane keeps its lease. The adapters of the brokers have another clock, and do not rest.
 * @returns the runtime for the service
 */
export async function restWithoutWork(
  resources: ServiceResources,
  { store, lot }: Storage['pendingWork'],
): Promise<ServiceRuntime> {
  const { name, runtime, wakeup } = resources;
  if (!store) return runtime;
  // No hint tells a replica that another has left a consumer group, so the looks do not get rarer.
  const rest = new Rest(runtime.clock, { holdsBelowMs: QUICK_POLL_MS, keepsLeases: true, restingLookMs: QUIET_MS });
  for (const channel of [outboxChannel(name, 'log'), outboxChannel(name, 'tasks'), timersChannel(name)])
    wakeup.listen(channel, () => rest.stir());
  const sources = [store, ...(lot ? [lot] : [])].map((work) => ({ service: name, work }));
  await resources.open('the look for work', async () => ({
    close: watchForWork(rest, { databases: [{ lookout: store, sources }], wakeup }).stop,
  }));
  return { ...runtime, clock: rest.clockOf(name) };
}
