import { isHistory } from '@tradewind/core/retention/history.ts';
import { expiryIn } from '@tradewind/core/retention/notice.ts';
import { databaseName } from '@tradewind/core/services/access.ts';
import { talliesOf, toTallyFold } from '@tradewind/core/views/appending/tallies.ts';
import { snapshotInDatabase, snapshotInMemory } from '@tradewind/core/views/audit.ts';
import { groupOf, isView, type View } from '@tradewind/core/views/declared-view.ts';
import { intentOf, keysOfIntent } from '@tradewind/core/views/fold/changes.ts';
import { describeKey } from '@tradewind/core/views/fold/scope.ts';
import { findExpiredKeys } from '@tradewind/core/views/rebuild/expired-rows.ts';
import { partitionName, type Snapshot, type StoredRow } from '@tradewind/core/views/store/port.ts';
import type { RecordLocation } from '@tradewind/log/parking/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { AuditContext, AuditRun, Finding } from '../../audit.ts';
import type { Breaches } from '../../breaches.ts';
import { dueKeys } from '../../due-keys.ts';
import { noteExpired } from '../../expiry.ts';
import { hashOf } from '../../hash.ts';
import { readPartition } from '../../read-partition.ts';
import type { Counts, KeptTable, StateTable } from '../../tables.ts';
import { lacksEvents, withOlderEvents, noteFolded } from './history.ts';
import { explainRow, foldStep } from './interleavings.ts';
import { findMissedEvent } from './missed-events.ts';
import { RowEvents } from './row-events.ts';
import { differs, describe, describeFailure, describeMissed, needsEvents, type RowState } from './row-state.ts';

type Tally = Pick<Finding, 'breaches' | 'judged' | 'inFlight'>;

/** How far the last check has folded a view. */
interface ViewProgress {
  round: number;
  generation: string;
  /** The next offset to fold, by partition. */
  offsets: Record<string, number>;
  /** Whether no row was wrong and no record parked. Only then can the next check start from the stored rows. */
  isSound: boolean;
}

/** Whether a view has folded a record, has not reached it yet, or has parked it. */
type Standing = 'folded' | 'lags' | 'parked';
const KEYS_A_QUERY = 1_000;

/** Checks that each view's rows equal the fold of the log, up to the log offsets that were stored with the rows. */
export function viewsEqualFold(context: AuditContext, onRecord?: () => void): AuditRun {
  const views = context.system.services.flatMap(({ name, parts }) =>
    parts.filter(isView).map((view) => ({ name, view })),
  );
  return {
    async findings() {
      if (views.length === 0) return [];
      const tally = { breaches: context.breaches(), judged: 0, inFlight: 0 };
      const skipped: string[] = [];
      for (const { name, view } of views)
        if (await lacksEvents(view, context)) skipped.push(`${name}.${view.name}`);
        else await new ViewCheck(name, view, context, onRecord).addTo(tally);
      const says = 'each view equals the fold of the log';
      const caveat = skipped.length > 0 && {
        caveat: `it leaves out ${skipped.join(', ')}, whose rows outlive their events`,
      };
      return [{ name: 'views-equal-their-fold', says, kind: 'settled', of: 'rows', ...tally, ...caveat }];
    },
  };
}

class ViewCheck {
  readonly #service: string;
  readonly #declared: View;
  /** The view as it is checked. If it appends, its rows are the tallies of its keys. */
  readonly #view: View;
  readonly #context: AuditContext;
  readonly #onRecord: (() => void) | undefined;
  readonly #rows: KeptTable<RowState>;
  /** The last folded version of each stream. */
  readonly #versions: KeptTable<number>;
  readonly #progress: KeptTable<ViewProgress>;
  readonly #round: number;
  /** The parked and dropped records, keyed by their position in the log. */
  readonly #setAside: StateTable<'parked' | 'dropped'>;
  #hasParked = false;
  #positions = new Map<string, number>();
  #generation = '';
  #offsets: ViewProgress['offsets'] = {};

  constructor(service: string, view: View, context: AuditContext, onRecord?: () => void) {
    this.#service = service;
    this.#declared = view;
    this.#view = view.fold.appendsTo === undefined ? view : { ...view, fold: toTallyFold(view.fold) };
    this.#context = context;
    this.#onRecord = onRecord;
    const group = groupOf(service, view);
    this.#rows = context.keep(`rows ${group}`);
    this.#versions = context.keep(`versions ${group}`);
    this.#progress = context.keep(`progress ${group}`);
    this.#round = (this.#progress.get('')?.round ?? 0) + 1;
    this.#setAside = context.table();
  }

  async addTo(tally: Tally): Promise<void> {
    const before = tally.breaches.count;
    const last = this.#progress.get('');
    const counts = (last?.isSound && (await this.#checkFrom(last))) || (await this.#checkAll(tally.breaches));
    const isSound = counts !== undefined && tally.breaches.count === before && !this.#hasParked;
    this.#progress.set('', { round: this.#round, generation: this.#generation, offsets: this.#offsets, isSound });
    const { judged = 0, inFlight = 0 } = counts ?? { inFlight: 1 };
    tally.judged += judged;
    tally.inFlight += inFlight;
  }

  /** @returns undefined while this version of the view is not built. */
  async #checkAll(breaches: Breaches): Promise<Counts | undefined> {
    this.#rows.clear();
    this.#versions.clear();
    // Counting the rows that differ saves a pass over all of them in the usual case that none does.
    let differing = 0;
    const isBuilt = await this.#inSnapshot(async (snapshot) => {
      for await (const { key, row } of this.#rowsIn(snapshot)) {
        this.#rows.set(key, { round: this.#round, stored: this.#view.fold.blank(row), folded: null });
        differing += 1;
      }
      return true;
    });
    if (!isBuilt) return undefined;
    await this.#replay({}, this.#versions, (key, record, standing) => {
      differing += this.#fold(key, record, standing);
    });
    const events = new RowEvents(this.#context);
    await this.#excuseExpired();
    if (differing > 0 && (await this.#anyNeedsEvents()))
      await this.#replay({}, this.#context.table(), (key, record, standing) => {
        const row = this.#rows.get(key);
        if (standing === 'folded' && row && needsEvents(row)) events.add(key, record);
      });
    return this.#judge(events, breaches);
  }

  /**
   * Folds the new records onto the rows of the last check, and compares only the rows that they belong to.
   * @returns undefined if that does not explain these rows, so that the whole view must be checked.
   */
  async #checkFrom({ generation, offsets }: ViewProgress): Promise<Counts | undefined> {
    const events = new RowEvents(this.#context);
    const isRead = await this.#inSnapshot(async (snapshot) => {
      const wentBack = Object.entries(offsets).some(([name, next]) => (this.#positions.get(name) ?? 0) < next);
      if (wentBack || this.#hasParked || snapshot.generation !== generation) return false;
      await this.#replay(offsets, this.#versions, (key, record, standing) => {
        this.#fold(key, record, standing);
        if (standing === 'folded') events.add(key, record);
      });
      for await (const keys of dueKeys(this.#rows, KEYS_A_QUERY))
        for await (const { key, row } of this.#rowsIn(snapshot, keys))
          this.#rows.set(key, { ...this.#inThisRound(this.#rows.get(key)), stored: this.#view.fold.blank(row) });
      return true;
    });
    const breaches = this.#context.breaches();
    if (isRead) await this.#excuseExpired();
    const counts = isRead ? await this.#judge(events, breaches) : undefined;
    return breaches.count === 0 ? counts : undefined;
  }

  #rowsIn(snapshot: Snapshot, keys?: string[]): AsyncIterable<StoredRow> {
    const { appendsTo, blank } = this.#declared.fold;
    return appendsTo === undefined ? snapshot.rows(keys) : talliesOf(snapshot.rows(keys), blank);
  }

  /** Returns a row's state in this check. On first use, that starts from the stored row that the last check saw. */
  #inThisRound(found: RowState | undefined): RowState {
    if (found?.round === this.#round) return found;
    const start = found?.stored ?? null;
    return { round: this.#round, start, stored: null, folded: start };
  }

  /** @returns 1 if the record makes the row need its events for a verdict, -1 if it ends that, and otherwise 0 */
  #fold(key: string, { envelope }: LogRecord, standing: Standing): number {
    const row = this.#inThisRound(this.#rows.get(key));
    const needed = needsEvents(row);
    if (standing === 'folded') this.#apply(row, envelope);
    else row[standing] = true;
    this.#rows.set(key, row);
    return Number(needsEvents(row)) - Number(needed);
  }

  #apply(row: RowState, envelope: LogRecord['envelope']): void {
    const before = row.folded;
    const isNotice = expiryIn(envelope) !== undefined;
    if (this.#context.expiry && envelope.time >= (row.newest?.time ?? ''))
      row.newest = { time: envelope.time, isNotice };
    row.folded = isNotice
      ? null
      : foldStep(this.#view.fold.withoutKeys, envelope, before, (error) => {
          row.failure = describeFailure(envelope, error);
        });
    if (!isNotice && before === null && row.folded === null) row.foundNoRow = true;
  }

  /** The events of an expired row are gone in part, so only this is known of it: it must go with its notice. */
  async #excuseExpired(): Promise<void> {
    const [{ expiry }, expired] = [this.#context, this.#context.table<true>()];
    if (!expiry) return;
    const find = (keys: string[]) => findExpiredKeys(expiry.findTombstones, this.#view.fold, keys);
    await noteExpired(
      this.#rows,
      (row) => differs(row) && !(row.newest?.isNotice && row.stored !== null),
      find,
      expired,
    );
    for (const [key] of expired.entries()) {
      const row = this.#inThisRound(this.#rows.get(key));
      this.#rows.set(key, { ...row, folded: row.stored, foundNoRow: undefined });
    }
  }

  async #anyNeedsEvents(): Promise<boolean> {
    for await (const [, row] of this.#rows.due()) if (needsEvents(row)) return true;
    return false;
  }

  /**
   * Judges the rows that have changed, or that the last check left open. The view read its partitions concurrently, so
   * a row that differs may be the fold of the same events in another order.
   */
  #judge(events: RowEvents, breaches: Breaches): Promise<Counts> {
    return this.#rows.review((state, key) => {
      const row = this.#inThisRound(state);
      const verdict = differs(row)
        ? explainRow(this.#view.fold.withoutKeys, events.of(key), row.stored, row.start)
        : 'possible';
      const wrong = verdict === 'impossible' ? describe(row) : this.#describeMissed(row, events, key);
      if (wrong)
        breaches.add(
          `${this.#service}.${this.#view.name} ${describeKey(key)}`.trim(),
          wrong,
          String(hashOf([row.stored, row.folded])),
        );
      if (row.lags || row.parked) return { counts: { inFlight: 1 }, open: true };
      return { counts: verdict === 'unknown' ? {} : { judged: 1 }, open: false };
    });
  }

  /** Only a row whose events are all at hand, from before it was made, can show that it has missed one. */
  #describeMissed(row: RowState, events: RowEvents, key: string): string | undefined {
    if (!needsEvents(row) || row.start) return undefined;
    const found = findMissedEvent(this.#view.fold.withoutKeys, events.of(key), row.stored);
    return found && describeMissed(row.stored, found);
  }

  async #readParkingLot(): Promise<void> {
    const group = groupOf(this.#service, this.#view);
    for await (const record of this.#context.setAside()) {
      if (record.group !== group || this.#setAside.get(placeOf(record)) === 'parked') continue;
      this.#setAside.set(placeOf(record), record.state);
      if (record.eventId && record.state === 'dropped') this.#setAside.set(record.eventId, record.state);
      this.#hasParked ||= record.state === 'parked';
    }
  }

  /**
   * Calls `read` with a snapshot of the view. The parking lot is read before and after the snapshot is taken, since a
   * key may be parked or redriven in between.
   * @returns false while this version of the view is not built.
   */
  async #inSnapshot(read: (snapshot: Snapshot) => Promise<boolean>): Promise<boolean> {
    await this.#readParkingLot();
    const snapshot = await this.#context.open({
      postgres: (url) => snapshotInDatabase(url(databaseName(this.#service)), this.#declared),
      memory: (memory) => snapshotInMemory(memory, this.#service, this.#declared),
    });
    if (!snapshot) return false;
    try {
      await this.#readParkingLot();
      this.#generation = snapshot.generation;
      this.#positions = new Map(snapshot.positions.map((position) => [partitionName(position), position.next]));
      return await read(snapshot);
    } finally {
      await snapshot.close();
    }
  }

  /**
   * Calls `show` for each event from some offsets on that the view handles, with the key of its row. Duplicates of a
   * folded event are skipped.
   */
  async #replay(
    from: ViewProgress['offsets'],
    versions: StateTable<number>,
    show: (key: string, record: LogRecord, standing: Standing) => void,
  ): Promise<void> {
    const parkedKeys = this.#context.table<true>();
    for await (const page of withOlderEvents(
      this.#pages(from),
      Object.keys(from).length > 0 ? [] : this.#view.fold.topics,
      this.#context,
    ))
      for (const record of page) {
        this.#onRecord?.();
        const standing = this.#standingOf(record, parkedKeys);
        const intent = standing && intentOf(this.#view.fold.withoutKeys, record);
        if (!intent || intent.version <= (versions.get(intent.stream) ?? 0)) continue;
        if (standing === 'folded') noteFolded(intent, versions);
        keysOfIntent(intent).forEach((key) => show(key, record, standing));
      }
  }

  async *#pages(from: ViewProgress['offsets']): AsyncIterable<LogRecord[]> {
    const { log } = this.#context;
    this.#offsets = {};
    for (const topic of this.#view.fold.topics)
      for (const ends of await log.ends(topic)) {
        const name = partitionName({ topic, ...ends });
        this.#offsets[name] = Math.min(ends.next, this.#positions.get(name) ?? 0);
        yield* readPartition(log, topic, { ...ends, first: Math.max(ends.first, from[name] ?? 0) });
      }
  }

  /**
   * Classifies a record. Once one is parked, the later ones of its key wait behind it. One that is dropped counts as
   * folded, so that a row which lacks its effect is a breach.
   * @returns undefined for a dropped record that belongs to no row
   */
  #standingOf(record: LogRecord, parkedKeys: StateTable<true>): Standing | undefined {
    const aside = this.#setAside.get(isHistory(record) ? record.envelope.id : placeOf(record));
    if (aside === 'dropped' && !hasRow(this.#view, record)) return undefined;
    if (isHistory(record)) return 'folded';
    const key = `${record.topic} ${record.key}`;
    if (aside === 'parked') parkedKeys.set(key, true);
    if (parkedKeys.get(key)) return 'parked';
    return record.offset < (this.#positions.get(partitionName(record)) ?? 0) ? 'folded' : 'lags';
  }
}

/** A record without a place in a stream was put into the log by somebody else, so no row needs it. */
function hasRow({ fold }: View, { envelope }: LogRecord): boolean {
  if (envelope.streamversion === undefined) return false;
  try {
    return fold.withoutKeys.stepOf(envelope) !== undefined;
  } catch {
    return false;
  }
}

function placeOf({ topic, partition, offset }: RecordLocation): string {
  return `${topic}/${partition}/${offset}`;
}
