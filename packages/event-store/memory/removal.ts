import type { Clock } from '@tradewind/chassis/clock.ts';
import { storeErrors, type Removing, type StoreClock } from '../port.ts';
import { append } from './append.ts';
import type { DurableState } from './durable.ts';

/** @param noticed is called after the commit of a notice. */
export function memoryRemoval(durable: DurableState, clock: Clock, noticed: () => void): Removing & StoreClock {
  return {
    async remove({ streams, leavesTombstones, levels = [], notice }) {
      if (streams.some(({ stream, version }) => durable.version(stream) > version))
        throw storeErrors.error('stream-conflict', 'a stream that was to expire has newer events');
      const writes = notice ? [{ stream: notice.stream, expected: 0, events: [notice.event] }] : [];
      append(durable, { writes, effects: {}, now: clock.now() });
      for (const { stream } of streams) {
        durable.streams.delete(stream);
        durable.snapshots.delete(stream);
        if (leavesTombstones) durable.tombstones.add(stream);
      }
      for (const kept of durable.events.splice(0))
        if (durable.streams.has(kept.event.subject)) durable.events.push(kept);
      for (const name of levels) durable.levels.delete(name);
      if (notice) noticed();
    },
    findTombstones: async (streams) => streams.filter((stream) => durable.tombstones.has(stream)),
    readClock: async () => Math.floor(clock.now()),
    async findStoredTimes(places) {
      const times = new Map<string | undefined, number>(durable.events.map(({ event, at }) => [event.id, at]));
      return places.map(({ stream, version }) => times.get(durable.streams.get(stream)?.[version - 1]?.id));
    },
    async lastPositionOf(places) {
      const wanted = new Set(places.map(({ stream, version }) => durable.streams.get(stream)?.[version - 1]?.id));
      return durable.events.findLast(({ event }) => wanted.has(event.id))?.position ?? 0;
    },
  };
}
