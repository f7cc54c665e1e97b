import { AFTER_HEADER } from '@tradewind/core/http/write-token.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import type { DurableState } from '@tradewind/event-store/memory/durable.ts';
import type { StoreProgress, StoreRow, StoreSource } from '../sources.ts';

/** Reads an in-memory store. Each read lists its rows synchronously, and so is a consistent snapshot. */
export function memoryStore(kept: DurableState): StoreSource {
  const horizon = () => horizonLevel.pick((name) => kept.levels.get(name)?.data);
  return {
    async *read(levels = [], progress) {
      const newest = kept.events.at(-1);
      const last = newest && { position: newest.position, id: newest.event.id };
      progress?.reached({ mark: last?.position ?? 0, ahead: [], last });
      yield* [...unreadRows(kept, progress), ...currentRows(kept, levels)];
    },
    async *streams(prefix, after) {
      const all = after ? new Set(kept.eventsAfter(after.mark).map(({ event }) => event.subject)) : kept.streams.keys();
      const names = [...all].filter((stream) => stream.startsWith(prefix));
      yield* names.map((stream) => ({ stream, version: kept.version(stream) }));
    },
    async *backlogs() {
      yield* [...kept.backlogs].map(([queue, { rows }]) => ({ queue, commands: rows.size }));
    },
    expiry: {
      readHorizon: async () => horizon(),
      readHistory: async (after, limit) =>
        kept.eventsAfter(after, limit).filter(({ position }) => position <= horizon().position),
      findTombstones: async (streams) => streams.filter((stream) => kept.tombstones.has(stream)),
    },
    has: async ({ position, id }) => kept.events.some((each) => each.position === position && each.event.id === id),
  };
}

function* unreadRows(kept: DurableState, progress: Partial<StoreProgress> = {}): Iterable<StoreRow> {
  const { from, responsesSince = -Infinity } = progress;
  for (const { status, headers, body, at } of kept.responses.values())
    if (status >= 200 && status < 300 && at >= responsesSince)
      yield { type: 'response', status, body, after: headers[AFTER_HEADER], at };
  for (const { event } of from ? kept.eventsAfter(from.mark) : kept.events) yield { type: 'event', envelope: event };
}

function* currentRows(kept: DurableState, levels: readonly string[]): Iterable<StoreRow> {
  for (const id of kept.timers.keys()) yield { type: 'timer', id };
  for (const level of kept.levels.values())
    if (levels.some((prefix) => level.name.startsWith(prefix))) yield { type: 'level', level };
  yield* outboxRows(kept);
}

function* outboxRows(kept: DurableState): Iterable<StoreRow> {
  for (const { event } of kept.waitingEvents())
    yield { type: 'unpublished', stream: event.subject, version: event.streamversion ?? 0 };
  for (const { row } of kept.outbox.tasks.values()) yield { type: 'unsent', message: row.envelope };
}
