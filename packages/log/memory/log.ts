import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import { groupChannel, GroupMember, wakeReaders, type GroupRuntime } from '../group/member.ts';
import type { GroupStore } from '../group/store.ts';
import { encodeMessage } from '../message.ts';
import { requireAcceptedCount, spreadOver } from '../partition-count.ts';
import { partitionForKey } from '../partition.ts';
import { logErrors, type Log, type SeekTarget } from '../port.ts';
import { DurableLog, MemoryTopic, type MemoryPartition } from './durable.ts';
import { memoryGroupStore, fetchRecords } from './group-store.ts';
import { memoryLogFeatures } from './features.ts';

export interface MemoryLogOptions {
  clock: Clock;
  /** State that an earlier log left behind, or that several logs share. */
  durable?: DurableLog;
  /** The wakeups between logs that share `durable`. Without them, the logs poll for each other's records. */
  wakeup?: Wakeup;
  logger?: Logger;
  /** A member without a heartbeat for this long loses its partitions. Default 6 s. */
  leaseMs?: number;
  /** The polling interval when no wakeup arrives. Default 250 ms. */
  pollMs?: number;
  /** The name of this process, by which another can evict its members. */
  holder?: string | undefined;
  /** Wraps the group store, to simulate a connection that can fail. Default: none. */
  wrapStore?: (store: GroupStore) => GroupStore;
}

/**
 * Creates a log in memory, as deterministic as its clock. Every operation is atomic. After a simulated crash the clock
 * of that log stops, so it does nothing more, and its leases expire by the clocks of the others.
 */
export function memoryLog(options: MemoryLogOptions): Log {
  const {
    clock,
    logger,
    durable = new DurableLog(),
    wakeup = localWakeup(),
    leaseMs = 6_000,
    pollMs = 250,
    wrapStore = (store) => store,
  } = options;
  const runtime: GroupRuntime = {
    store: wrapStore(memoryGroupStore(durable, clock)),
    clock,
    logger,
    wakeup,
    leaseMs,
    pollMs,
    lingerMs: 0,
  };
  const members = new Set<GroupMember>();
  return {
    features: memoryLogFeatures,
    async ensureTopics(topics) {
      for (const spec of topics) {
        const topic = durable.topics.get(spec.name);
        if (topic) {
          requireAcceptedCount(spec, topic.partitions.length);
          topic.retentionMs = spec.retentionMs;
        } else durable.topics.set(spec.name, new MemoryTopic(spec));
      }
    },
    async publish(name, messages, options) {
      const topic = durable.topic(name);
      const partitions = spreadOver(name, topic.partitions.length, options);
      const lines = messages.map(encodeMessage);
      const at = clock.now();
      topic.retain(at);
      const positions = messages.map(({ key }, n) => {
        const partition = partitionForKey(key, partitions);
        return {
          partition,
          offset: durable.partition({ topic: name, partition }).append({ at, line: lines[n] ?? '' }),
        };
      });
      wakeReaders(wakeup, name, positions);
      return positions;
    },
    async subscribe(subscription, handle) {
      durable.members += 1;
      const member = new GroupMember(
        runtime,
        `${options.holder === undefined ? '' : `${options.holder}:`}member-${String(durable.members).padStart(6, '0')}`,
        subscription,
        handle,
      );
      await member.start(subscription.from ?? 'beginning');
      members.add(member);
      return member;
    },
    read: async (topic, partition, from, limit) => fetchRecords(durable, { topic, partition, from, limit }).records,
    ends: async (name) =>
      durable.topic(name).partitions.map(({ first, next }, partition) => ({ partition, first, next })),
    lag: async (group) =>
      [...(durable.groups.get(group)?.leases.values() ?? [])].map(({ topic, partition, position }) => ({
        topic,
        partition,
        committed: position,
        next: durable.partition({ topic, partition }).next,
      })),
    groups: async () => [...durable.groups.keys()].sort(),
    seek: async (group, topic, to) => seekGroup(durable, { group, topic, to, now: clock.now() }),
    truncate: async (topic, partition, before) => durable.partition({ topic, partition }).truncate(before),
    addPartitions: async (topic, total) => durable.topic(topic).grow(total),
    async close() {
      await Promise.all([...members].map((member) => member.stop()));
    },
  };
}

/** Ends the memberships and leases of all named processes but these. */
export function evictAllBut(durable: DurableLog, present: string[], wakeup: Wakeup): void {
  const isGone = (member = '') => member.includes(':') && !present.some((name) => member.startsWith(`${name}:`));
  for (const [name, { members, leases }] of durable.groups) {
    for (const member of [...members.keys()].filter(isGone)) members.delete(member);
    const held = [...leases.values()].filter((lease) => isGone(lease.holder));
    for (const lease of held) delete lease.holder;
    if (held.length > 0) wakeup.wake(groupChannel(name));
  }
}

interface SeekRequest {
  group: string;
  topic: string;
  to: SeekTarget;
  now: number;
}

function seekGroup(durable: DurableLog, { group: name, topic, to, now }: SeekRequest): void {
  const partitions =
    typeof to === 'object' && 'partition' in to ? [to.partition] : [...durable.topic(topic).partitions.keys()];
  const ends = partitions.map((partition) => durable.partition({ topic, partition }));
  const group = durable.group(name);
  if (group.live(now).length > 0) throw logErrors.error('group-active', `${name} has members`);
  for (const [at, records] of ends.entries()) {
    const where = { topic, partition: partitions[at] ?? 0 };
    group.begin(where, records.first);
    const position = resolveSeekPosition(records, to);
    const lease = group.leases.get(`${topic}/${where.partition}`);
    // The epoch is raised, so that a member that wakes up after its lease expired cannot commit over this position.
    if (lease) Object.assign(lease, { position, epoch: lease.epoch + 1, holder: undefined });
  }
}

function resolveSeekPosition({ first, next, records }: MemoryPartition, to: SeekTarget): number {
  if (to === 'beginning') return first;
  if (to === 'end') return next;
  if ('offset' in to) return Math.min(Math.max(to.offset, first), next);
  const since = records.findIndex(({ at }) => at >= to.time);
  return since < 0 ? next : first + since;
}
