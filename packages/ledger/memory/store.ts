import type { DurableState } from '@tradewind/event-store/memory/durable.ts';
import type { StoreRow, StoreSource } from '../sources.ts';

/** Reads an in-memory store. Each read lists its rows synchronously, and so is a consistent snapshot. */
export function memoryStore(kept: DurableState): StoreSource {
  return {
    async *read(levels = []) {
      yield* [...rowsOf(kept, levels)];
    },
    async *streams(prefix) {
      const names = [...kept.streams.keys()].filter((stream) => stream.startsWith(prefix));
      yield* names.map((stream) => ({ stream, version: kept.version(stream) }));
    },
  };
}

function* rowsOf(kept: DurableState, levels: readonly string[]): Iterable<StoreRow> {
  for (const { status, body, at } of kept.responses.values())
    if (status >= 200 && status < 300) yield { type: 'response', status, body, at };
  for (const { event } of kept.events) yield { type: 'event', envelope: event };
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
