import type { Clock } from '@tradewind/chassis/clock.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import type { OutboxLane, Outbox, OutboxRow } from '../outbox.ts';

/** Tracks the outbox lanes for which this process's relay holds the lease. */
export function trackLeadership(outbox: Outbox, clock: Pick<Clock, 'elapsed'> = systemClock): Leadership {
  return new Leadership(outbox, clock);
}

class Leadership {
  /** The outbox for the relay. */
  readonly outbox: Outbox;
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #leases = new Map<OutboxLane, { epoch: number; expiresAt: number }>();
  /** The highest command that an earlier leader has left. `isWhole` once a scan has reached the end of them. */
  #left = { upTo: 0, isWhole: false };

  constructor(outbox: Outbox, clock: Pick<Clock, 'elapsed'>) {
    this.#clock = clock;
    this.outbox = {
      ...outbox,
      acquireLease: async (lane, holder, ttlMs) => {
        const expiresAt = clock.elapsed() + ttlMs;
        const epoch = await outbox.acquireLease(lane, holder, ttlMs);
        if (lane === 'tasks' && epoch !== this.#leases.get(lane)?.epoch) this.#left = { ...this.#left, isWhole: false };
        if (epoch === undefined) this.#leases.delete(lane);
        else this.#leases.set(lane, { epoch, expiresAt });
        return epoch;
      },
      releaseLease: async (lane, holder) => {
        this.#leases.delete(lane);
        await outbox.releaseLease(lane, holder);
      },
      scan: async (lane, floor, limit) => {
        const left = this.#left;
        const rows = await outbox.scan(lane, floor, limit);
        if (lane === 'tasks' && !left.isWhole)
          Object.assign(left, { upTo: Math.max(left.upTo, rows.at(-1)?.id ?? 0), isWhole: rows.length < limit });
        return rows.map((row) => markLeft(row, left.upTo));
      },
      removePublished: async (lane, epoch, ids) => {
        const leads = await outbox.removePublished(lane, epoch, ids);
        if (!leads) this.#leases.delete(lane);
        return leads;
      },
    };
  }

  /** Whether new rows in a lane need no wakeup of other processes. */
  readonly leads = (lane: OutboxLane): boolean => this.#leases.has(lane);

  /** Whether a new command will be published by this process, so that its consumers may begin with it before. */
  get mayBegin(): boolean {
    return this.#left.isWhole && this.#clock.elapsed() < (this.#leases.get('tasks')?.expiresAt ?? 0);
  }
}

/** The earlier leader may have offered a command that it has left, and died while a handler ran. */
function markLeft(row: OutboxRow, upTo: number): OutboxRow {
  return row.lane === 'tasks' && row.id <= upTo ? { ...row, redelivered: true } : row;
}
