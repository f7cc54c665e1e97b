import type { OutboxLane, Outbox } from '../outbox.ts';

/**
 * Tracks the outbox lanes for which this process's relay holds the lease. New rows in those lanes need no wakeup of
 * other processes.
 */
export function trackLeadership(outbox: Outbox): { outbox: Outbox; leads(lane: OutboxLane): boolean } {
  const led = new Set<OutboxLane>();
  const record = (lane: OutboxLane, leads: boolean): void => void (leads ? led.add(lane) : led.delete(lane));
  return {
    leads: (lane) => led.has(lane),
    outbox: {
      ...outbox,
      async acquireLease(lane, holder, ttlMs) {
        const epoch = await outbox.acquireLease(lane, holder, ttlMs);
        record(lane, epoch !== undefined);
        return epoch;
      },
      async releaseLease(lane, holder) {
        record(lane, false);
        await outbox.releaseLease(lane, holder);
      },
      async removePublished(lane, epoch, ids) {
        const leads = await outbox.removePublished(lane, epoch, ids);
        if (!leads) record(lane, false);
        return leads;
      },
    },
  };
}
