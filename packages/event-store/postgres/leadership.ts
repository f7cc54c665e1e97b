import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import type { OutboxLane, Outbox, OutboxRow } from '../outbox.ts';

/** Tracks the outbox lanes for which this process's relay holds the lease. */
export function trackLeadership(outbox: Outbox): Leadership {
  return new Leadership(outbox);
}

class Leadership {
  /** The outbox for the relay. */
  readonly outbox: Outbox;
  readonly #epochs = new Map<OutboxLane, number>();
  /** The highest command that an earlier leader has left. `isWhole` once a scan has reached the end of them. */
  #left = { upTo: 0, isWhole: false };

  constructor(outbox: Outbox) {
    this.outbox = {
      ...outbox,
      acquireLease: async (lane, holder, ttlMs) => {
        const epoch = await outbox.acquireLease(lane, holder, ttlMs);
        if (lane === 'tasks' && epoch !== this.#epochs.get(lane)) this.#left = { ...this.#left, isWhole: false };
        if (epoch === undefined) this.#epochs.delete(lane);
        else this.#epochs.set(lane, epoch);
        return epoch;
      },
      releaseLease: async (lane, holder) => {
        this.#epochs.delete(lane);
        await outbox.releaseLease(lane, holder);
      },
      scan: async (lane, floor, limit) => {
        const left = this.#left;
        const rows = await outbox.scan(lane, floor, limit);
        if (lane === 'tasks' && !left.isWhole)
          Object.assign(left, { upTo: Math.max(left.upTo, rows.at(-1)?.id ?? 0), isWhole: !isFullPage(rows, limit) });
        return rows.map((row) => markLeft(row, left.upTo));
      },
      removePublished: async (lane, epoch, ids) => {
        const leads = await outbox.removePublished(lane, epoch, ids);
        if (!leads) this.#epochs.delete(lane);
        return leads;
      },
    };
  }

  /** Whether new rows in a lane need no wakeup of other processes. */
  readonly leads = (lane: OutboxLane): boolean => this.#epochs.has(lane);
}

/** A command that the earlier leader has left may have been published. */
function markLeft(row: OutboxRow, upTo: number): OutboxRow {
  return row.lane === 'tasks' && row.id <= upTo ? { ...row, redelivered: true } : row;
}
