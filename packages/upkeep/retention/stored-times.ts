import { placeOf } from '@tradewind/core/retention/runtime/progress.ts';
import type { StoreClock } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { timeOf } from './blockers.ts';
import type { Keeper } from './job.ts';

// An event has the date that its writer's clock showed. These wrappers add what the database's clock showed.

type Dated = Envelope & { storedAt?: number | undefined };

/** Returns when an event of a `datedStore` was stored, or else its date. */
export function storedTimeOf({ time, storedAt }: Dated): number {
  return storedAt ?? Date.parse(time);
}

/** Returns the time from which an event ages: the later of its two. */
export function latestTimeOf(event: Envelope): number {
  return Math.max(Date.parse(event.time), storedTimeOf(event));
}

/** Dates each event that is read in order, and the last event of each stream that is loaded. */
export function datedStore(store: Keeper['store']): Keeper['store'] {
  const findDates = async (events: Envelope[]) => {
    const times = events.length > 0 ? await store.findStoredTimes(events.map(placeOf)) : [];
    const dated = new Map(events.map((event, at): [Envelope, Dated] => [event, { ...event, storedAt: times[at] }]));
    return (event: Envelope) => dated.get(event) ?? event;
  };
  return {
    ...store,
    async readAll(...range) {
      const page = await store.readAll(...range);
      const date = await findDates(page.map(({ event }) => event));
      return page.map(({ position, event }) => ({ position, event: date(event) }));
    },
    async load(wanted) {
      const loaded = await store.load(wanted);
      const date = await findDates(loaded.flatMap(({ events }) => events.slice(-1)));
      return loaded.map((each) => ({ ...each, events: each.events.map(date) }));
    },
  };
}

/** Gives each record, as `at`, the time of its event. The store's time counts if the record's own is further off than `toleranceMs`. */
export function datedLog(log: Log, storeOf: (topic: string) => StoreClock | undefined, toleranceMs: number): Log {
  const read: Log['read'] = async (topic, ...range) => {
    const records = await log.read(topic, ...range);
    const places = records.map(({ envelope }) => placeOf(envelope));
    const times = (places.length > 0 && (await storeOf(topic)?.findStoredTimes(places))) || [];
    return records.map((record, index) => {
      const own = timeOf(record);
      const stored = times[index] ?? own;
      return { ...record, at: Math.abs(stored - own) > toleranceMs ? stored : own };
    });
  };
  return { ...log, read };
}
