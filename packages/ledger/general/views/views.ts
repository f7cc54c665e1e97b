import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { databaseName } from '@tradewind/declaration/access.ts';
import type { RecordLocation } from '@tradewind/log/parking/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { snapshotInDatabase, snapshotInMemory } from '@tradewind/views/audit.ts';
import { groupOf, isView, type View } from '@tradewind/views/declared-view.ts';
import { intentOf } from '@tradewind/views/fold/changes.ts';
import { partitionName } from '@tradewind/views/store/port.ts';
import type { AuditContext, AuditRun, Finding } from '../../audit.ts';
import { Breaches } from '../../breaches.ts';
import { readPartition } from '../../read-partition.ts';
import type { StateTable } from '../../states.ts';
import { explainRow, FAILED, foldStep, type Row } from './interleavings.ts';
import { RowEvents } from './row-events.ts';

type Tally = Pick<Finding, 'breaches' | 'judged' | 'inFlight'>;

/** The stored and the recomputed row for one key of a view. */
interface RowState {
  stored: Row;
  /** The fold of the log up to the view's positions, one partition after the other. */
  folded: Row;
  /** The event on which that fold failed, and why. */
  failure?: string;
  /** Set if a record for this row lies beyond the view's positions. */
  lags?: true;
  /** Set if a record for this row has a parked key, so the view may or may not have folded it. */
  parked?: true;
}

/** Whether a view has folded a record, has not reached it yet, or has parked it. */
type Standing = 'folded' | 'lags' | 'parked';

const SHOWN = 200;

/** Checks that each view's rows are the fold of the log, up to the positions that were stored with them. */
export function viewsEqualFold(context: AuditContext): AuditRun {
  const views = context.system.services.flatMap(({ name, parts }) =>
    parts.filter(isView).map((view) => ({ name, view })),
  );
  return {
    async findings() {
      if (views.length === 0) return [];
      const tally = { breaches: new Breaches(), judged: 0, inFlight: 0 };
      for (const { name, view } of views) await new ViewCheck(name, view, context).addTo(tally);
      const says = 'each view equals the fold of the log';
      return [{ name: 'views-equal-their-fold', says, kind: 'settled', of: 'rows', ...tally }];
    },
  };
}

class ViewCheck {
  readonly #service: string;
  readonly #view: View;
  readonly #context: AuditContext;
  readonly #rows: StateTable<RowState>;
  /** The parked and dropped records, keyed by their position in the log. */
  readonly #setAside: StateTable<'parked' | 'dropped'>;
  readonly #positions = new Map<string, number>();

  constructor(service: string, view: View, context: AuditContext) {
    this.#service = service;
    this.#view = view;
    this.#context = context;
    this.#rows = context.table();
    this.#setAside = context.table();
  }

  async addTo(tally: Tally): Promise<void> {
    // The parking lot is read before and after the snapshot, since a key may be parked or redriven in between.
    await this.#readParkingLot();
    if (!(await this.#readSnapshot())) return void (tally.inFlight += 1);
    await this.#readParkingLot();
    await this.#replay((key, record, standing) => {
      const row = this.#rows.get(key) ?? { stored: null, folded: null };
      if (standing === 'folded')
        row.folded = foldStep(this.#view.fold, record.envelope, row.folded, (error) => {
          row.failure = describeFailure(record.envelope, error);
        });
      else row[standing] = true;
      this.#rows.set(key, row);
    });
    let differ = false;
    for (const [, row] of this.#rows.entries()) {
      if (differs(row)) differ = true;
      else tally[row.lags || row.parked ? 'inFlight' : 'judged'] += 1;
    }
    if (differ) await this.#judgeDiffering(tally);
  }

  /**
   * Judges the rows that differ. The view read its partitions concurrently, so such a row may be the fold of the same
   * events in another order.
   */
  async #judgeDiffering(tally: Tally): Promise<void> {
    const events = new RowEvents(this.#context);
    await this.#replay((key, record, standing) => {
      const row = this.#rows.get(key);
      if (standing === 'folded' && row && differs(row)) events.add(key, record);
    });
    for (const [key, row] of this.#rows.entries()) {
      if (!differs(row)) continue;
      const verdict = explainRow(this.#view.fold, events.of(key), row.stored);
      if (verdict === 'impossible')
        tally.breaches.add(`${this.#service}.${this.#view.name} ${key}`.trim(), describe(row));
      if (row.lags) tally.inFlight += 1;
      else if (verdict !== 'unknown') tally.judged += 1;
    }
  }

  async #readParkingLot(): Promise<void> {
    const group = groupOf(this.#service, this.#view);
    for await (const record of this.#context.setAside())
      if (record.group === group && this.#setAside.get(placeOf(record)) !== 'parked')
        this.#setAside.set(placeOf(record), record.state);
  }

  /**
   * Reads the view's stored rows.
   * @returns false while this version of the view is not built
   */
  async #readSnapshot(): Promise<boolean> {
    const snapshot = await this.#context.open({
      postgres: (url) => snapshotInDatabase(url(databaseName(this.#service)), this.#view),
      memory: (memory) => snapshotInMemory(memory, this.#service, this.#view),
    });
    if (!snapshot) return false;
    try {
      for (const position of snapshot.positions) this.#positions.set(partitionName(position), position.next);
      for await (const { key, row } of snapshot.rows()) this.#rows.set(key, { stored: row, folded: null });
    } finally {
      await snapshot.close();
    }
    return true;
  }

  /**
   * Calls `show` for each event that the view handles, with the key of its row. Duplicates of a folded event are
   * skipped.
   */
  async #replay(show: (key: string, record: LogRecord, standing: Standing) => void): Promise<void> {
    const versions = this.#context.table<number>();
    const parkedKeys = this.#context.table<true>();
    for await (const page of this.#pages())
      for (const record of page) {
        const standing = this.#standingOf(record, parkedKeys);
        const intent = standing && intentOf(this.#view.fold, record);
        if (!intent || intent.version <= (versions.get(intent.stream) ?? 0)) continue;
        if (standing === 'folded') versions.set(intent.stream, intent.version);
        if (intent.step) show(intent.step.key, record, standing);
      }
  }

  async *#pages(): AsyncIterable<LogRecord[]> {
    const { log } = this.#context;
    for (const topic of this.#view.fold.topics)
      for (const ends of await log.ends(topic)) yield* readPartition(log, topic, ends);
  }

  /**
   * Classifies a record. Once one is parked, the later ones of its key wait behind it.
   * @returns undefined for a record that is dropped
   */
  #standingOf(record: LogRecord, parkedKeys: StateTable<true>): Standing | undefined {
    const aside = this.#setAside.get(placeOf(record));
    if (aside === 'dropped') return undefined;
    const key = `${record.topic} ${record.key}`;
    if (aside === 'parked') parkedKeys.set(key, true);
    if (parkedKeys.get(key)) return 'parked';
    return record.offset < (this.#positions.get(partitionName(record)) ?? 0) ? 'folded' : 'lags';
  }
}

function differs({ stored, folded, parked }: RowState): boolean {
  return !parked && stored !== folded;
}

function describe({ stored, folded, failure }: RowState): string {
  const has = stored === null ? 'there is no row' : `the row is ${stored.slice(0, SHOWN)}`;
  if (folded === FAILED) return `${has}, but the fold of the log fails on ${failure}`;
  return `${has}, but the log gives ${folded?.slice(0, SHOWN) ?? 'none'}`;
}

function describeFailure({ type, subject, streamversion }: Envelope, error: unknown): string {
  const position = streamversion === undefined ? '' : ` at position ${streamversion}`;
  const cause = messageErrors.is(error, 'message-from-the-future')
    ? 'its version is newer than this code knows'
    : errorMessage(error).slice(0, SHOWN);
  return `${type}${position} of ${subject}: ${cause}`;
}

function placeOf({ topic, partition, offset }: RecordLocation): string {
  return `${topic}/${partition}/${offset}`;
}
