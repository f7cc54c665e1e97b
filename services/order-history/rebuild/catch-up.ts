import { settleAll } from '@tradewind/chassis/settle-all.ts';
import { topics as names } from '@tradewind/contracts/topology.ts';
import type { Log } from '@tradewind/log/port.ts';
import { catchUp, endsOfLog, type Follower } from '@tradewind/views/rebuild/catch-up.ts';
import { fold } from '../domain/fold.ts';
import { Projector } from '../messaging/projector.ts';
import type { RecordFilter } from '../messaging/record-filter.ts';
import type { Position, Projection } from '../read-model/projection.ts';

export const historyTopics: string[] = Object.values(names);

export interface CatchUpOptions {
  /** The number of records folded in one transaction. Default 2,000: more would outlive the heap's young generation. */
  batchSize?: number;
  /** The number of partitions folded at a time, so that one is read while another is written. Default 2. */
  concurrency?: number;
  /** Chooses the events to fold. Default: all. */
  filter?: RecordFilter;
}

/**
 * Creates the follower that folds the log into a projection. It reads each partition by itself, since the fold of an
 * order does not depend on the order of its streams.
 * @param from the positions that the projection has now.
 */
export function createFollower(
  projection: Projection,
  from: Position[],
  log: Pick<Log, 'read'>,
  { batchSize = 2000, concurrency = 2, filter }: CatchUpOptions,
): Follower {
  const keyOf = ({ topic, partition }: Omit<Position, 'next'>) => `${topic}/${partition}`;
  const positions = new Map(from.map((each) => [keyOf(each), each.next]));
  const projector = new Projector(projection, log, undefined, filter);
  return {
    positionOf: (place) => positions.get(keyOf(place)) ?? 0,
    async fold(ranges, onBatch) {
      const waiting = ranges.values();
      const foldRanges = async () => {
        for (const { topic, partition, from: first, to } of waiting) {
          const read = async (at: number) =>
            at < to
              ? (await log.read(topic, partition, at, Math.min(batchSize, to - at))).filter(({ offset }) => offset < to)
              : [];
          let records = await read(first);
          for (let last = records.at(-1); last; last = records.at(-1)) {
            [, records] = await Promise.all([projector.project(records), read(last.offset + 1)]);
            positions.set(keyOf(last), last.offset + 1);
            await onBatch();
          }
        }
      };
      await settleAll(Array.from({ length: concurrency }, foldRanges));
    },
    async skipTo(target) {
      await projection.apply(fold([], new Map()), { ...target, from: positions.get(keyOf(target)) });
      positions.set(keyOf(target), target.next);
    },
  };
}

/** Folds the rest of the log into a projection. */
export async function catchUpWithLog(
  projection: Projection & { positions(): Promise<Position[]> },
  log: Log,
  options: CatchUpOptions = {},
): Promise<void> {
  const ends = await endsOfLog(log, historyTopics);
  await catchUp(createFollower(projection, await projection.positions(), log, options), log, ends);
}
