import { Problem } from '@tradewind/chassis/http/problem.ts';
import { currentTenant } from '@tradewind/chassis/tenant.ts';
import type {
  AnyRow,
  ListOptions,
  Page,
  PageOptions,
  ReadOptions,
  Total,
  Until,
  ViewReader,
} from '../declared-view.ts';
import type { FieldValue, TotalsDefinition } from '../definition.ts';
import { viewErrors } from '../errors.ts';
import { isKey } from '../fold/fold.ts';
import { isFieldValue, termOf } from '../fold/terms.ts';
import { successorOf } from '../indexes/entries.ts';
import { indexName, indexNamesOf, type Grouping } from '../indexes/indexes.ts';
import type { RunningView } from '../running-view.ts';
import {
  bytesOfRows,
  type PageLimits,
  type Scope,
  type StoredRow,
  type StoredTotal,
  type TermRange,
} from '../store/port.ts';
import { entryCursor, groupCursor, keyCursor, scanCursor } from './cursors.ts';
import { awaitWrites, readUntil, readWrites, type Waiting } from './own-writes.ts';
import { DEFAULT_PAGE_SIZE } from './paging.ts';
import { conditionsOf, planScan, planTotals, type ScanPlan } from './plan.ts';

/** A search counts this many entries of each of its conditions at most, to find the rarest. */
const MANY_ENTRIES = 1_000;

/** A route's page also ends by its size, since a client chooses the limit. A call in the user's code gets all that it asks for. */
type SizedListOptions = ListOptions & Pick<PageLimits, 'maxBytes'>;

/** The version of the view whose live generation a read uses. */
interface Source {
  version: number;
  by: readonly string[];
  /** The names of its further indexes. */
  indexes: string[];
  /** For another version than this process's: whether its rows have the terms of `spellingsOf`. */
  spelled?: true | undefined;
  /** Whether its rows are read as the entries of a view that appends. */
  packed?: boolean | undefined;
}

/**
 * Reads the live generation of this process's version of a view. Until that generation is built, it reads another
 * version's, provided that this has the needed index, and rows that fit the current schema. It reads only the scope
 * of the current tenant.
 */
export class Reader implements ViewReader {
  readonly #running: RunningView;
  readonly #waiting: Waiting;
  readonly #own: Source;
  #built = false;
  #spelled = false;

  constructor(running: RunningView, waiting: Waiting) {
    this.#running = running;
    this.#waiting = waiting;
    const { view } = running;
    this.#own = { ...view, indexes: indexNamesOf(view.indexes), packed: view.fold.appendsTo !== undefined };
  }

  get(key: string | number, options: ReadOptions & Until<AnyRow | undefined> = {}): Promise<AnyRow | undefined> {
    return this.#until(options, () => this.#get(String(key), options));
  }

  list(options: SizedListOptions & Until<Page<AnyRow>> = {}): Promise<Page<AnyRow>> {
    return this.#until(options, () => this.#list(options));
  }

  #until<Result>(options: ReadOptions & Until<Result>, read: () => Promise<Result>): Promise<Result> {
    const { until } = options;
    if (!until) return read();
    return readUntil(read, { ...options, until }, { ...this.#waiting, clock: this.#running.runtime.clock });
  }

  async #get(key: string, options: ReadOptions): Promise<AnyRow | undefined> {
    const { name, fold } = this.#running.view;
    if (fold.appendsTo !== undefined)
      throw new RangeError(
        `the view ${name} appends, so a key has many entries: use list({ where: { ${fold.appendsTo} } })`,
      );
    const source = await this.#sourceAfter(options);
    const [found] = isKey(key)
      ? await this.#opened(await this.#running.store.read(this.#scopeOf(source), { key }))
      : [];
    const row = found && parseRow(found);
    return row && matches(row, conditionsOf(options)) ? this.#fitted(row, source) : undefined;
  }

  async #list(options: SizedListOptions): Promise<Page<AnyRow>> {
    const limit = limitOf(options);
    const plan = planScan(this.#running.view, options, options.search === undefined || (await this.#isSpelled()));
    if (plan) return this.#scan(plan, options);
    const source = await this.#indexedSource(options);
    const terms = conditionsOf(options).map(([field, value]) => termOf(field, value));
    if (source.packed) return this.#listEntries(source, terms[0], options);
    const afterKey = options.cursor ? keyCursor.decode(options.cursor) : '';
    const { maxBytes } = options;
    const found = await this.#running.store.read(this.#scopeOf(source), {
      terms,
      afterKey,
      limit: limit + 1,
      maxBytes,
    });
    return toPage(
      await this.#opened(found),
      lengthOfPage(found, { limit, maxBytes }),
      (each) => this.#fitted(parseRow(each), source),
      ({ key }) => keyCursor.encode(key),
    );
  }

  async #listEntries(source: Source, term: string | undefined, options: SizedListOptions): Promise<Page<AnyRow>> {
    const limit = limitOf(options);
    const { cursor, maxBytes } = options;
    const after = cursor ? entryCursor.decode(cursor) : undefined;
    const found = await this.#running.store.readEntries(this.#scopeOf(source), {
      term,
      after,
      limit: limit + 1,
      maxBytes,
    });
    if (after && found && (found[0]?.generation ?? (await this.#liveOf(source))) !== after.generation)
      throw new Problem('cursor-invalid', 'The view has been rebuilt since that page. Begin again without a cursor.');
    return toPage(
      await this.#opened(found),
      lengthOfPage(found, { limit, maxBytes }),
      (each) => this.#fitted(parseRow(each), source),
      (last) => entryCursor.encode(last),
    );
  }

  async #liveOf({ version }: Source): Promise<string | undefined> {
    return (await this.#running.catalogues.all()).get(version)?.live;
  }

  async totals(name: string, options: PageOptions = {}): Promise<Page<Total<AnyRow, TotalsDefinition>>> {
    const { view, store } = this.#running;
    const limit = limitOf(options);
    const { grouping, range } = planTotals(view, name, options);
    const cursor = groupCursor(range);
    const from = options.cursor ? successorOf(cursor.decode(options.cursor)) : range.from;
    const source = await this.#indexedSource({ ...options, where: {} }, indexName.totals(grouping));
    const found = (await store.totals(this.#scopeOf(source), { ...range, from }, limit + 1)) ?? this.#refuseUnbuilt();
    return toPage(
      found,
      limit,
      (each) => toTotal(grouping, each),
      ({ term }) => cursor.encode(term),
    );
  }

  async #scan(plan: ScanPlan, options: SizedListOptions): Promise<Page<AnyRow>> {
    const { ranges, filter, descending } = plan;
    const [limit, cursor] = [limitOf(options), scanCursor(plan)];
    const after = options.cursor ? cursor.decode(options.cursor) : undefined;
    const source = await this.#indexedSource(options, plan.index);
    const walked = after?.walked ?? (await this.#findShortest(source, plan));
    const scan = {
      range: ranges[walked] as TermRange,
      isOneTermEach: !plan.isAnyOrder,
      having: ranges.toSpliced(walked, 1),
      filter,
      descending,
      after,
      limit: limit + 1,
      maxBytes: options.maxBytes,
    };
    const found = await this.#running.store.scan(this.#scopeOf(source), scan);
    return toPage(
      await this.#opened(found),
      lengthOfPage(found, { ...options, limit }),
      (each) => this.#fitted(parseRow(each), source),
      (last) => cursor.encode({ ...last, walked }),
    );
  }

  async #isSpelled(): Promise<boolean> {
    if (this.#spelled) return true;
    const source = await this.#source();
    if (source !== this.#own) return source.spelled === true;
    return (this.#spelled = (await this.#running.catalogues.own()).spelled === true);
  }

  /** Chooses the range to walk: the one with the fewest entries, or the first if all have many. */
  async #findShortest(source: Source, { ranges, isAnyOrder }: ScanPlan): Promise<number> {
    if (!isAnyOrder || ranges.length === 1) return 0;
    const counts = await this.#running.store.countEntries(this.#scopeOf(source), ranges, MANY_ENTRIES);
    return counts.indexOf(Math.min(...counts));
  }

  /** Works like `#sourceAfter`, and checks that the source has the indexes of the filters, and the one that is named. */
  async #indexedSource(options: ReadOptions, index?: string): Promise<Source> {
    const source = await this.#sourceAfter(options);
    const [unindexed] = conditionsOf(options).find(([field]) => !source.by.includes(field)) ?? [];
    if (unindexed !== undefined) throw this.#lacksIndex(unindexed);
    if (index === undefined || source.indexes.includes(index)) return source;
    throw viewErrors.error('view-rebuilding', `the index "${index}" is not built yet`);
  }

  /**
   * Waits until the view has folded the writes of `after`, and returns the view version to read. The wait and the read must
   * use the same version, since each version is at its own position in the log.
   */
  async #sourceAfter(options: ReadOptions): Promise<Source> {
    const { view, store, runtime, firstTenant } = this.#running;
    const writes = readWrites(options.after);
    const source = await this.#source();
    if (writes.length === 0) return source;
    const versionOf = (stream: string) => store.streamVersion({ view: view.storedAs, version: source.version }, stream);
    await awaitWrites(writes, options, {
      ...this.#waiting,
      clock: runtime.clock,
      topics: view.fold.topics,
      firstTenant,
      versionOf,
    });
    return source;
  }

  async #source(): Promise<Source> {
    const { view, catalogues } = this.#running;
    if (this.#built) return this.#own;
    const built = [...(await catalogues.all())].filter(([, { live }]) => live !== undefined);
    this.#built = built.some(([version]) => version === view.version);
    if (this.#built) return this.#own;
    const [newest] = built.toSorted(([, a], [, b]) => b.usedAt - a.usedAt);
    if (!newest) throw viewErrors.error('view-rebuilding');
    const [version, { by, indexes = [], spelled, packed }] = newest;
    if (packed && !this.#own.packed)
      throw viewErrors.error('view-rebuilding', `version ${version} has entries, not rows`);
    return { version, by, indexes, spelled, packed };
  }

  /** Every read of rows, index entries and totals gets its scope here. */
  #scopeOf({ version }: Source): Scope {
    return { view: this.#running.view.storedAs, version, tenant: currentTenant() };
  }

  #refuseUnbuilt(): never {
    this.#built = false;
    throw viewErrors.error('view-rebuilding');
  }

  async #opened<Found extends StoredRow>(found: Found[] | undefined): Promise<Found[]> {
    if (!found) return this.#refuseUnbuilt();
    const { view, personal } = this.#running;
    const rows = await personal?.rows(
      'open',
      view.fold.personal,
      found.map(({ row }) => row),
    );
    return rows ? found.map((each, at) => ({ ...each, row: rows[at] ?? each.row })) : found;
  }

  #fitted(row: AnyRow, { version }: Source): AnyRow {
    const { view } = this.#running;
    if (version === view.version) return row;
    const parsed = view.row.safeParse(row);
    if (!parsed.success) throw viewErrors.error('view-rebuilding', `a row of version ${version} does not fit`);
    return parsed.data;
  }

  #lacksIndex(field: string): Error {
    const { name, by } = this.#running.view;
    return by.includes(field)
      ? viewErrors.error('view-rebuilding', `the index of ${field} is not built yet`)
      : new RangeError(`the view ${name} cannot be filtered by ${field}: add it to "by"`);
  }
}

function limitOf({ limit = DEFAULT_PAGE_SIZE }: PageOptions): number {
  if (!Number.isSafeInteger(limit) || limit < 1) throw new RangeError('limit must be a whole number of at least 1');
  return limit;
}

/** Returns how many rows a page may take: `limit`, or fewer if they reach `maxBytes`. */
function lengthOfPage(found: StoredRow[] = [], { limit, maxBytes }: PageLimits): number {
  let bytes = 0;
  const last = maxBytes === undefined ? -1 : found.findIndex(({ row }) => (bytes += bytesOfRows([row])) >= maxBytes);
  return last < 0 ? limit : Math.min(limit, last + 1);
}

/** Makes a page of what a store has found. It was asked for one more than `limit`, which tells whether a page follows. */
function toPage<Found, Item>(
  found: Found[],
  limit: number,
  toItem: (each: Found) => Item,
  toCursor: (last: Found) => string,
): Page<Item> {
  const last = found.length > limit ? found[limit - 1] : undefined;
  return { items: found.slice(0, limit).map(toItem), ...(last && { nextCursor: toCursor(last) }) };
}

/** @throws CodedError `sum-too-large` */
function toTotal({ name, by, sum }: Grouping, { fields, count, sums }: StoredTotal): Total<AnyRow, TotalsDefinition> {
  const values = JSON.parse(fields) as unknown[];
  const toNumber = (field: string, digits: string | undefined) => {
    if (Number.isSafeInteger(Number(digits))) return Number(digits);
    const group = by.length > 0 ? ` for ${fields}` : '';
    throw viewErrors.error('sum-too-large', `the sum of ${field} in the totals ${name}${group} is ${digits}`);
  };
  return {
    ...Object.fromEntries(by.map(({ field }, at) => [field, values[at]])),
    count,
    sum: Object.fromEntries(sum.map((field, at) => [field, toNumber(field, sums[at])])),
  };
}

function parseRow({ row }: StoredRow): AnyRow {
  return JSON.parse(row) as AnyRow;
}

function matches(row: AnyRow, conditions: [string, FieldValue][]): boolean {
  return conditions.every(([field, wanted]) => {
    const value = row[field];
    return isFieldValue(value) && String(value) === String(wanted);
  });
}
