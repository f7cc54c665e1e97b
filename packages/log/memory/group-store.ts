import type { Clock } from '@tradewind/chassis/clock.ts';
import {
  partitionName,
  type FetchResult,
  type GroupStore,
  type Lease,
  type AcquiredLease,
  type PartitionRead,
} from '../group/store.ts';
import { decodeMessage } from '../message.ts';
import type { LogRecord } from '../port.ts';
import type { DurableLog } from './durable.ts';

/** Creates a store of consumer groups in memory: leases expire by the given clock. */
export function memoryGroupStore(durable: DurableLog, clock: Clock): GroupStore {
  const held = ({ group, member, epoch, ...where }: Lease) => {
    const lease = durable.group(group).leases.get(partitionName(where));
    return lease?.holder === member && lease.epoch === epoch ? lease : undefined;
  };
  return {
    async join({ group, topics }, from) {
      for (const topic of topics)
        for (const [partition, { first, next }] of durable.topic(topic).partitions.entries())
          durable.group(group).begin({ topic, partition }, from === 'end' ? next : first);
    },
    async heartbeat({ group, member, topics }, ttlMs) {
      const { members, leases } = durable.group(group);
      const now = clock.now();
      members.set(member, { topics, expiresAt: now + ttlMs });
      for (const lease of leases.values()) if (lease.holder === member) lease.expiresAt = now + ttlMs;
      return { members: durable.group(group).live(now), claims: durable.group(group).claims(now) };
    },
    async acquire({ group, member }, partitions, ttlMs) {
      const now = clock.now();
      return partitions.flatMap((where): AcquiredLease[] => {
        const lease = durable.group(group).leases.get(partitionName(where));
        if (!lease || (lease.holder !== undefined && lease.holder !== member && lease.expiresAt > now)) return [];
        Object.assign(lease, { holder: member, epoch: lease.epoch + 1, expiresAt: now + ttlMs });
        const { topic, partition, epoch, position } = lease;
        return [{ lease: { group, member, topic, partition, epoch }, position }];
      });
    },
    async commit(lease, next) {
      const mine = held(lease);
      if (mine) mine.position = next;
      return mine !== undefined;
    },
    async release(leases) {
      for (const lease of leases) delete held(lease)?.holder;
    },
    async leave({ group, member }) {
      durable.group(group).members.delete(member);
      for (const lease of durable.group(group).leases.values()) if (lease.holder === member) delete lease.holder;
    },
    fetch: async (wanted) => wanted.map((each) => fetchRecords(durable, each)),
  };
}

/** Reads records from a partition. Each reader gets its own copy, as from a real log. */
export function fetchRecords(durable: DurableLog, { topic, partition, from, limit }: PartitionRead): FetchResult {
  const records = durable
    .partition({ topic, partition })
    .from(from, limit)
    .map(({ offset, record }): LogRecord => ({
      topic,
      partition,
      offset,
      at: record.at,
      ...decodeMessage(record.line),
    }));
  return { records, more: records.length === limit };
}
