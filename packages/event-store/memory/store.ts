import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { createCommitHints, isAwaited } from '../commit-hints.ts';
import type { Outbox } from '../outbox.ts';
import type { EventStore, LoadedStream, OutgoingTask, StreamRead, Version } from '../port.ts';
import { storableJson } from '../storable.ts';
import { append, checkAppend, findResponse } from './append.ts';
import { memoryBacklogs } from './backlog.ts';
import { compareNames } from './compare-names.ts';
import { deepFreeze } from './deep-freeze.ts';
import { DurableState } from './durable.ts';
import { listLevels } from './levels.ts';
import { memoryOutbox } from './outbox.ts';
import { memoryRemoval } from './removal.ts';
import { takeBack } from './take-back.ts';
import { countTimers } from './timers.ts';

export interface MemoryEventStoreOptions {
  /** Topic of the log that this store's events go to. */
  topic: string;
  /** The store's name, from which the `outboxChannel`s for waking its relays are derived. */
  name: string;
  clock: Clock;
  wakeup?: Wakeup;
  /** Data that an earlier instance left, or that several instances share. */
  durable?: DurableState;
  /** Puts an append's tasks into their queues, as one database does. @returns false if they must wait in the outbox */
  enqueue?: ((tasks: OutgoingTask[]) => boolean) | undefined;
}

/** Creates a store in memory. Every call takes effect at once; what it returns is frozen, not copied. */
export function memoryEventStore(options: MemoryEventStoreOptions): EventStore & Outbox {
  const { topic, name, clock, wakeup, enqueue, durable = new DurableState() } = options;
  const hints = createCommitHints({ name, clock, wakeup });
  return {
    async append(writes, effects = {}) {
      const own = { writes, effects, now: clock.now(), enqueue };
      const versions = effects.joint
        ? await effects.joint.join(() => checkAppend(durable, own), commitJointly)
        : append(durable, own);
      if (isAwaited(writes)) hints.wakeRelay('log');
      else if (writes.some((write) => write.events.length > 0)) hints.wakeRelayLater();
      if (effects.tasks?.length) hints.wakeRelay('tasks');
      if (effects.timers?.set?.length) hints.wakeTimers(Math.min(...effects.timers.set.map(({ dueAt }) => dueAt)));
      return versions;
    },
    async takeBack(batch) {
      takeBack(durable, batch, clock.now());
      if (batch.tasks?.length) hints.wakeRelay('tasks');
    },
    load: async (wanted) =>
      wanted.map((each) =>
        durable.tombstones.has(each.stream) ? { ...load(durable, each), hasExpired: true } : load(durable, each),
      ),
    findEventIds: async (places) => places.map(({ stream, version }) => durable.streams.get(stream)?.[version - 1]?.id),
    findHandled: async (consumer, ids) => ids.filter((id) => durable.inbox.has(JSON.stringify([consumer, id]))),
    async saveSnapshot(stream, snapshot) {
      const kept = durable.snapshots.get(stream);
      if (!kept || kept.schema !== snapshot.schema || kept.version < snapshot.version)
        durable.snapshots.set(stream, deepFreeze(JSON.parse(storableJson(snapshot, 'snapshot'))));
    },
    findLevels: async (names) => names.flatMap((name) => durable.levels.get(name) ?? []),
    listLevels: async (prefix, after, limit) => listLevels(durable, prefix, after, limit),
    findResponse: async (scope, key) => findResponse(durable, scope, key),
    dueTimers: async (now, limit, after = -Infinity) =>
      [...durable.timers.values()]
        .filter(({ dueAt }) => dueAt <= now && dueAt > after)
        .sort((a, b) => a.dueAt - b.dueAt || compareNames(a.id, b.id))
        .slice(0, limit),
    listTimers: async (after, limit) =>
      [...durable.timers.values()]
        .filter(({ id }) => compareNames(id, after) > 0)
        .sort((a, b) => compareNames(a.id, b.id))
        .slice(0, limit),
    countTimers: async (places) => countTimers(durable.timers.values(), places),
    async rescheduleTimersAfter(latest, dueAt) {
      for (const [id, timer] of durable.timers) if (timer.dueAt > latest) durable.timers.set(id, { ...timer, dueAt });
    },
    ...listing(durable),
    ...memoryBacklogs(durable.backlogs, clock),
    ...memoryRemoval(durable, clock, () => hints.wakeRelay('log')),
    ...memoryOutbox(durable, clock, topic),
    async prune(before) {
      for (const [message, at] of durable.inbox) if (at < before.inbox) durable.inbox.delete(message);
      for (const [key, { at }] of durable.responses) if (at < before.answers) durable.responses.delete(key);
    },
    ping: async () => undefined,
    close: async () => undefined,
  };
}

async function commitJointly(checks: (() => () => Version[])[]): Promise<Version[][]> {
  const checked = checks.map((check) => check());
  return checked.map((apply) => apply());
}

function load(durable: DurableState, { stream, after, snapshotSchema }: StreamRead): LoadedStream {
  const snapshot = after === undefined ? durable.snapshots.get(stream) : undefined;
  const usable = snapshot && snapshot.schema === snapshotSchema ? { snapshot } : {};
  const events = durable.streams.get(stream)?.slice(after ?? usable.snapshot?.version ?? 0) ?? [];
  return { stream, version: durable.version(stream), ...usable, events };
}

function listing(durable: DurableState): Pick<EventStore, 'readAll' | 'listStreams' | 'listNewestStreams'> {
  return {
    readAll: async (after, limit) =>
      durable.eventsAfter(after, limit).map(({ position, event }) => ({ position, event })),
    async listStreams(prefix, after, limit) {
      return [...durable.streams]
        .filter(([stream]) => stream.startsWith(prefix) && stream > after)
        .sort(([a], [b]) => compareNames(a, b))
        .slice(0, limit)
        .map(([stream, events]) => ({ stream, version: events.length }));
    },
    async listNewestStreams(prefix, before, limit) {
      const streams = durable.events
        .filter(
          ({ position, event }) => position < before && event.streamversion === 1 && event.subject.startsWith(prefix),
        )
        .slice(-limit)
        .reverse()
        .map(({ position, event }) => ({ stream: event.subject, position }));
      return { streams, next: streams.at(limit - 1)?.position };
    },
  };
}
