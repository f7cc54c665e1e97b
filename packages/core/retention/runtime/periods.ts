import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { isLonger } from '../period.ts';
import { withPeriod, type Grace } from './grace.ts';
import { readOldestTime } from './progress.ts';

/** The retention with which a service has last started. No pass deletes by a shorter one. */
export const startedPeriod = new TypedLevels<Duration | undefined>('retentionPeriod', undefined);

export const graceLevel = new TypedLevels<Grace>('retentionGrace', {});

/**
 * Works out what a release with this period changes in a store.
 * @returns the new state, and `save`, which throws CodedError `stream-conflict` if another process was faster
 */
export async function planPeriod(store: EventStore, period: Duration | undefined, now: number) {
  const [started, stored] = await Promise.all([startedPeriod.read(store), graceLevel.read(store)]);
  // A store of 0.6.0 has no level for the wait, so a period by which data was deleted there is in force.
  const hasDeleted = stored.revision === 0 && (await horizonLevel.read(store)).revision > 0;
  const known = hasDeleted ? { inForce: started.data } : stored.data;
  // A start without retention leaves only `startedPeriod` to show that a period was taken back.
  const isTakenBack = isLonger(started.data, known.pending?.period ?? known.inForce);
  const before = isTakenBack
    ? { inForce: isLonger(known.inForce, started.data) ? known.inForce : started.data }
    : known;
  const oldest = isLonger(before.inForce, period) ? await readOldestTime(store, now) : now;
  const grace = withPeriod(before, period, { now, oldest });
  const save = async (state = grace) => {
    if (started.data === period && JSON.stringify(state) === JSON.stringify(stored.data)) return;
    const levels = [startedPeriod.toChange(started.revision, period), graceLevel.toChange(stored.revision, state)];
    await store.append([], { levels });
  };
  return { started: started.data, grace, save };
}
