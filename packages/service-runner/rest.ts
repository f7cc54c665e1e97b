import { DUE_SOON_MS, Rest } from '@tradewind/chassis/rest.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { outboxChannel } from '@tradewind/event-store/outbox.ts';
import { timersChannel } from '@tradewind/event-store/postgres/pending-work.ts';
import type { ServiceResources } from './resources.ts';

/** Only the relay and the timers poll more often than this. The work of slower polls is not in the store's look. */
const QUICK_POLL_MS = 1_000;

/**
 * Lets the relay and the timers of a service's process rest while its store has no work for them. Each replica decides by
 * itself, so the leader of a lane keeps its lease. The adapters of the brokers have another clock, and do not rest.
 * @returns the runtime for the service
 */
export async function restWithoutWork(
  resources: ServiceResources,
  hasPendingWork: (soon: number) => Promise<boolean>,
): Promise<ServiceRuntime> {
  const { name, runtime, wakeup } = resources;
  const rest = new Rest(runtime.clock, { holdsBelowMs: QUICK_POLL_MS, keepsLeases: true });
  for (const channel of [outboxChannel(name, 'log'), outboxChannel(name, 'tasks'), timersChannel(name)])
    wakeup.listen(channel, () => rest.stir());
  await resources.open('the look for work', async () => {
    const watching = rest.watch(() => hasPendingWork(runtime.clock.now() + DUE_SOON_MS));
    return { close: () => watching.stop() };
  });
  return { ...runtime, clock: rest.clock };
}
