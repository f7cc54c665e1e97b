import type { System } from '@tradewind/core/systems/system.ts';
import type { Level, Timer, Removing } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { blank, ERASED, mapEntries } from '@tradewind/messages/personal.ts';

/** One service's event store as of one instant. It can only be read, and by one call at a time. */
export interface RealStore extends Partial<Pick<Removing, 'findTombstones'>> {
  /** Reads all events, in the order of their commits. */
  events(): AsyncIterable<Envelope>;
  /** Counts them, for the display of progress. */
  countEvents?(): Promise<number>;
  timers(): AsyncIterable<Timer>;
  /** Reads the events of these streams, each stream in its order. */
  streams(names: string[]): Promise<Envelope[]>;
  levels(names: string[]): Promise<Level[]>;
}

/** The stores of a system, by service. */
export type RealData = ReadonlyMap<string, RealStore>;

/** Replaces each value that any of these versions marks as personal with its placeholder, before any code sees it. */
export function withoutPersonalData(data: RealData, versions: System[]): RealData {
  const described = versions.flatMap(({ services }) => services.flatMap(({ personal }) => personal ?? []));
  const ofEvent = (event: Envelope) => unsealed(described.reduce((each, by) => by.blank(each), event));
  const ofLevel = (level: Level): Level => ({
    ...level,
    data: unsealed(described.reduce((each, by) => by.replaceEmbedded(each, blank), level.data)),
  });
  const wrap = (store: RealStore): RealStore => ({
    async *events() {
      for await (const event of store.events()) yield ofEvent(event);
    },
    timers: () => store.timers(),
    findTombstones: async (names) => (await store.findTombstones?.(names)) ?? [],
    streams: async (names) => (await store.streams(names)).map(ofEvent),
    levels: async (names) => (await store.levels(names)).map(ofLevel),
  });
  return new Map([...data].map(([service, store]) => [service, wrap(store)]));
}

/** Replaces what is still encrypted, since no version has a schema for it any more. */
function unsealed<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value;
  return '$sealed' in value ? (ERASED as Value) : mapEntries(value, (_, inner) => unsealed(inner));
}
