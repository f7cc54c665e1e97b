import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { compareNames } from '@tradewind/event-store/memory/compare-names.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore, Level, Timer } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** The events that are only in memory have positions beyond this one. */
const BEYOND_ALL = 2 ** 50;

/**
 * Wraps a store so that nothing is written to it. Recovered events stay in memory, and show in the reads that a
 * recovery makes, so a dry run executes the same code as a real one. Appends are dropped.
 */
export function dryRunStore(store: EventStore & Outbox): EventStore & Outbox {
  const events: Envelope[] = [];
  const streams = new Map<string, Map<number, Envelope>>();
  const levels = new Map<string, Level>();
  const timers = new Map<string, Timer>();
  const removed = new Set<string>();
  return {
    ...store,
    remove: async (removal) => removal.streams.forEach(({ stream }) => removed.add(stream)),
    append: async (writes) => writes.map(({ expected, events }) => (expected === 'any' ? 0 : expected) + events.length),
    stepBacklog: (queue) => store.stepBacklog(queue, {}),
    saveSnapshot: async () => undefined,
    async takeBack(batch) {
      for (const event of batch.events ?? []) {
        events.push(event);
        const stream = streams.get(event.subject) ?? new Map<number, Envelope>();
        streams.set(event.subject, stream.set(event.streamversion ?? 0, event));
      }
      for (const level of batch.levels ?? []) levels.set(level.name, level);
      for (const timer of batch.timers ?? []) timers.set(timer.id, timer);
    },
    async findEventIds(places) {
      const stored = await store.findEventIds(places);
      return places.map(
        ({ stream, version }, at) =>
          (removed.has(stream) ? undefined : stored[at]) ?? streams.get(stream)?.get(version)?.id,
      );
    },
    findLevels: async (names) => [
      ...(await store.findLevels(names.filter((name) => !levels.has(name)))),
      ...names.flatMap((name) => levels.get(name) ?? []),
    ],
    async load(wanted) {
      return (await store.load(wanted)).map((loaded, at) => {
        const later = [...(streams.get(loaded.stream) ?? [])].filter(([version]) => version > loaded.version);
        const unknown = later.filter(([version]) => version > (wanted[at]?.after ?? 0)).map(([, event]) => event);
        return { ...loaded, version: loaded.version + later.length, events: [...loaded.events, ...unknown] };
      });
    },
    async readAll(after, limit) {
      const stored = after < BEYOND_ALL ? await store.readAll(after, limit) : [];
      if (isFullPage(stored, limit)) return stored;
      const from = Math.max(0, after - BEYOND_ALL);
      const later = events.slice(from, from + limit - stored.length);
      return [...stored, ...later.map((event, at) => ({ position: BEYOND_ALL + from + at + 1, event }))];
    },
    async listTimers(after, limit) {
      const stored = (await store.listTimers(after, limit)).filter(({ id }) => !timers.has(id));
      const later = [...timers.values()].filter(({ id }) => compareNames(id, after) > 0);
      return [...stored, ...later].sort((a, b) => compareNames(a.id, b.id)).slice(0, limit);
    },
  };
}
