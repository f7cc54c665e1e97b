import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { withoutTexts } from '@tradewind/chassis/private-texts.ts';
import { settleAll } from '@tradewind/chassis/settle-all.ts';
import type { Outbox, OutboxLane, OutboxRow } from '../outbox.ts';
import type { LaneLease } from './lease.ts';
import type { RelayCounts } from './metrics.ts';
import { PageSize } from './page-size.ts';
import { isRefused, type PublishRows } from './publish.ts';
import { ScanCursor } from './scan-cursor.ts';

/**
 * A pass logs at most this many keys whose rows the broker refused. A broker that refuses the whole topic would
 * otherwise cause a log line for every key, in every pass.
 */
const MAX_LOGGED_KEYS = 3;

export interface PassSettings {
  /** The most rows in one scan and one publish. */
  batch: number;
  /** A scan begins at the highest id that had been seen this long ago: see `ScanCursor`. */
  trailMs: number;
  /** How often the whole outbox is scanned. */
  fullScanMs: number;
}

export interface PassOptions {
  name: string;
  lane: OutboxLane;
  outbox: Outbox;
  send: PublishRows;
  counts: RelayCounts;
  clock: Clock;
  logger: Logger;
  settings: PassSettings;
  /** Once this signal aborts, a pass ends after its current page of rows. */
  stopping: AbortSignal;
}

interface OutboxPage {
  rows: OutboxRow[];
  isFull: boolean;
  /** The high-water mark at the time of the scan. Up to this id, the scan saw every row that there will ever be. */
  highWaterMark: number;
}

/** Makes passes over one lane of an outbox: scan, publish, delete. It reads the outbox each time, so a restart loses nothing. */
export class OutboxPasses {
  readonly #options: PassOptions;
  readonly #lease: LaneLease;
  readonly #cursor: ScanCursor;
  readonly #pageSize: PageSize;
  /** The high-water mark as last read, and when to read it again. */
  #highWaterMark = { id: 0, readAt: -Infinity };
  /** The high-water mark when the last pass began. That pass missed no row up to this id. */
  #scanned = 0;
  /** Rows that were published in an epoch of the lease and are not deleted yet. */
  #published: { epoch: number; ids: number[] } | undefined;

  constructor(options: PassOptions, lease: LaneLease) {
    this.#options = options;
    this.#lease = lease;
    this.#cursor = new ScanCursor(options.settings);
    this.#pageSize = new PageSize({ batch: options.settings.batch, ttlMs: lease.ttlMs });
  }

  /** The number of rows that were published and are not deleted yet. */
  get undeleted(): number {
    return this.#published?.ids.length ?? 0;
  }

  /** Makes the next pass begin at the start of the outbox. */
  rewind(): void {
    this.#cursor.reset();
  }

  /**
   * Publishes the waiting rows, page by page. Up to the high-water mark no new row can appear, so the next page is read
   * while one is published. Beyond the mark, the pass ends after one page, and the next pass begins at the cursor
   * again: a row that was committed meanwhile may have to be published before the following page. The same applies
   * after rows that cannot be published.
   * @returns whether more rows may wait already.
   */
  async run(): Promise<boolean> {
    const { clock } = this.#options;
    const blocked = new Map<string, unknown>();
    let from = await this.#startOfPass();
    let full: boolean;
    const highWaterMark = this.#highWaterMark.id;
    for (let next = this.#scan(from); ;) {
      const page = await next;
      full = page.isFull;
      from = lastIdOf(page.rows, from);
      const ahead = full && from <= page.highWaterMark;
      if (ahead) next = this.#scan(from);
      else if (full) await this.#readHighWaterMark(); // With a newer high-water mark, the next pass may get further.
      await settleAll([this.#send(page.rows, blocked), next]);
      if (!ahead || !(await this.#mayContinue())) break;
    }
    await this.#throwBlocked(blocked);
    this.#cursor.endPass(clock.elapsed());
    this.#scanned = highWaterMark;
    return full;
  }

  /** Deletes the published rows. If that fails, the next scan finds them, and they are published again. */
  async deletePublished(): Promise<void> {
    if (!this.#published) return;
    const { epoch, ids } = this.#published;
    this.#published = undefined;
    const { outbox, lane, counts } = this.#options;
    if (await outbox.removePublished(lane, epoch, ids)) counts.published(lane, ids.length);
    // Another relay leads by now, and publishes these rows again. That gives duplicates, but no losses.
    else this.#lease.lose(epoch);
  }

  /**
   * Ends a pass in which some keys were blocked.
   * @throws the first error of a row that could not be published.
   */
  async #throwBlocked(blocked: Map<string, unknown>): Promise<void> {
    if (blocked.size > 0) await this.deletePublished();
    for (const error of blocked.values()) throw error;
  }

  async #mayContinue(): Promise<boolean> {
    return !this.#options.stopping.aborted && (await this.#lease.hold());
  }

  async #send(rows: OutboxRow[], blocked: Map<string, unknown>): Promise<void> {
    const ids = await this.#publishPage(rows, blocked);
    if (blocked.size === 0) this.#cursor.markSeen(lastIdOf(rows, 0));
    const { epoch } = this.#lease;
    if (epoch === undefined || ids.length === 0) return;
    this.#published = { epoch, ids: this.#published?.epoch === epoch ? [...this.#published.ids, ...ids] : ids };
  }

  /** Reads the next page of rows, without those that are being deleted. It is empty if another relay leads by now. */
  async #scan(from: number): Promise<OutboxPage> {
    const { outbox, lane } = this.#options;
    const batch = this.#pageSize.rows;
    // The high-water mark is taken before the scan, since a later mark may cover rows that the scan missed.
    const highWaterMark = this.#highWaterMark.id;
    const [, scanned] = await Promise.all([this.deletePublished(), outbox.scan(lane, from, batch)]);
    const rows = this.#lease.epoch === undefined ? [] : scanned;
    return { rows, isFull: isFullPage(rows, batch), highWaterMark };
  }

  /**
   * Returns the id after which a pass begins. It is never beyond the previous pass's high-water mark: above that, rows
   * may have been committed late that must be published before others of their stream.
   */
  async #startOfPass(): Promise<number> {
    const now = this.#options.clock.elapsed();
    const position = this.#cursor.positionAt(now);
    if (position > this.#highWaterMark.id && now >= this.#highWaterMark.readAt) await this.#readHighWaterMark();
    return Math.min(position, this.#scanned);
  }

  async #readHighWaterMark(): Promise<void> {
    const {
      outbox,
      lane,
      clock,
      settings: { trailMs },
    } = this.#options;
    this.#highWaterMark = { id: await outbox.highWaterMark(lane), readAt: clock.elapsed() + trailMs / 4 };
  }

  /**
   * Publishes a page.
   * @returns the ids of the published rows. The keys of the others go into `blocked`, and later rows of those keys
   * wait.
   */
  async #publishPage(rows: OutboxRow[], blocked: Map<string, unknown>): Promise<number[]> {
    const free = rows.filter((row) => !blocked.has(row.envelope.partitionkey));
    try {
      if (free.length > 0) await this.#publish(free);
      return free.map((row) => row.id);
    } catch (error) {
      if (!isRefused(error)) throw error;
      return this.#publishOneByOne(free, blocked);
    }
  }

  /** Publishes row by row after one row was refused, so that only that row's key is held up. */
  async #publishOneByOne(rows: OutboxRow[], blocked: Map<string, unknown>): Promise<number[]> {
    const { logger, name, lane } = this.#options;
    const sent: number[] = [];
    for (const row of rows) {
      const key = row.envelope.partitionkey;
      if (blocked.has(key)) continue;
      try {
        await this.#publish([row]);
        sent.push(row.id);
      } catch (error) {
        if (!isRefused(error)) throw error;
        blocked.set(key, error);
        if (blocked.size > MAX_LOGGED_KEYS) continue;
        logger.error(
          {
            err: withoutTexts(error, row.envelope.data),
            name,
            lane,
            message: row.envelope.id,
            type: row.envelope.type,
            key,
            ...messageFields(row.envelope),
          },
          'a message cannot be published; its key waits',
        );
      }
    }
    return sent;
  }

  #publish(rows: OutboxRow[]): Promise<void> {
    const { clock, send } = this.#options;
    const beganAt = clock.elapsed();
    const record = (isTaken: boolean) => () =>
      this.#pageSize.recordPublish({ rows: rows.length, tookMs: clock.elapsed() - beganAt, isTaken });
    const publishing = this.#lease.holdDuring(() => send(rows));
    publishing.then(record(true), record(false));
    return publishing;
  }
}

function lastIdOf(rows: OutboxRow[], otherwise: number): number {
  return rows.at(-1)?.id ?? otherwise;
}
