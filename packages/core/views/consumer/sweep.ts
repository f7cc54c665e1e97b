import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import type { Log } from '@tradewind/log/port.ts';
import { KEPT_MS } from '../../parts/event-times.ts';
import { partitionName, type Position } from '../store/port.ts';

const EVERY_MS = 3_600_000;

/** The events that a view or a projection keeps because they have found nothing to act on. */
export interface Sweepable {
  topics: readonly string[];
  /** Whether any event is kept that cannot have been caused at or after this time. */
  hasKept(before: number): Promise<boolean>;
  /** Deletes some of those events. @returns whether to call it again */
  dropKept(before: number): Promise<boolean>;
  positions(): Promise<Position[]>;
}

interface Reader {
  log: Pick<Log, 'ends' | 'read'>;
  parking: Pick<Parking, 'lot' | 'group'>;
  runtime: ServiceRuntime;
}

/** Starts the job that deletes kept events. They stay while a record that is unread or parked may be their cause. */
export function startSweep(reader: Reader, kept: Sweepable): RunningJob {
  const { parking, runtime } = reader;
  return startJob(runtime.clock, {
    everyMs: EVERY_MS,
    async run() {
      const now = runtime.clock.now();
      if (!(await kept.hasKept(now - KEPT_MS))) return undefined;
      // A consumer parks a record before it moves past it, so the positions are read first.
      const unread = await oldestUnread(reader, kept);
      if ((await parking.lot.list(parking.group, { state: 'parked', limit: 1 })).length > 0) return undefined;
      return (await kept.dropKept(Math.min(now, unread) - KEPT_MS)) ? 'again' : undefined;
    },
    onError: (err) =>
      runtime.logger[isOutage(err) ? 'info' : 'warn'](
        { err, group: parking.group },
        'old kept events were not deleted',
      ),
  });
}

async function oldestUnread({ log }: Reader, kept: Sweepable): Promise<number> {
  const positions = new Map((await kept.positions()).map((each) => [partitionName(each), each.next]));
  let oldest = Infinity;
  for (const topic of kept.topics) {
    for (const { partition, first, next } of await log.ends(topic)) {
      const from = Math.max(first, positions.get(partitionName({ topic, partition })) ?? 0);
      const [record] = from < next ? await log.read(topic, partition, from, 1) : [];
      if (record) oldest = Math.min(oldest, Date.parse(record.envelope.time) || Infinity);
    }
  }
  return oldest;
}
