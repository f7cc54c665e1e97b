import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Outbox } from '../outbox.ts';
import type { DurableState } from './durable.ts';

export function memoryOutbox(durable: DurableState, clock: Clock, topic: string): Outbox {
  return {
    async acquireLease(lane, holder, ttlMs) {
      const now = clock.now();
      const lease = durable.leases.get(lane);
      if (lease && lease.holder !== holder && lease.expiresAt >= now) return undefined;
      const epoch = lease?.holder === holder ? lease.epoch : (lease?.epoch ?? 0) + 1;
      durable.leases.set(lane, { holder, epoch, expiresAt: now + ttlMs });
      return epoch;
    },
    async leaseLeftMs(lane, asker) {
      const lease = durable.leases.get(lane);
      return lease && lease.holder !== asker && lease.expiresAt > -Infinity ? lease.expiresAt - clock.now() : undefined;
    },
    async releaseLease(lane, holder) {
      const lease = durable.leases.get(lane);
      if (lease?.holder === holder) durable.leases.set(lane, { ...lease, expiresAt: -Infinity });
    },
    async scan(lane, floor, limit) {
      if (lane === 'log')
        return durable
          .waitingEvents(floor, limit)
          .map(({ position, event }) => ({ id: position, lane, topic, key: event.partitionkey, envelope: event }));
      const rows = [];
      for (const [id, { row }] of durable.outbox.tasks) {
        if (rows.length === limit) break;
        if (id > floor) rows.push(row);
      }
      return rows;
    },
    async highWaterMark() {
      return Infinity; // In memory a row is visible as soon as it has its id, so the high-water mark has no limit.
    },
    async removePublished(lane, epoch, ids) {
      if (durable.leases.get(lane)?.epoch !== epoch) return false;
      for (const id of ids) durable.outbox[lane].delete(id);
      if (lane === 'log') advancePosition(durable, new Set(ids));
      return true;
    },
    pinPartitions: async (partitions, options) =>
      (durable.pinnedPartitions = Math.max(durable.pinnedPartitions ?? partitions, options?.raise ? partitions : 0)),
    async backlog(lane) {
      const waiting = lane === 'log' ? durable.waitingEvents() : [...durable.outbox.tasks.values()];
      return { rows: waiting.length, oldestMs: waiting[0] ? Math.max(0, clock.now() - waiting[0].at) : 0 };
    },
  };
}

/** Moves the relay's position to the last published event. Unpublished events before that get an outbox row each. */
function advancePosition(durable: DurableState, published: Set<number>): void {
  const highest = [...published].reduce((a, b) => Math.max(a, b), durable.relayPosition);
  for (const stored of durable.eventsAfter(durable.relayPosition, highest - durable.relayPosition)) {
    if (stored.position > highest) break;
    if (!published.has(stored.position)) durable.outbox.log.set(stored.position, stored);
    durable.relayPosition = stored.position;
  }
}
