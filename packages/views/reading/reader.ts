import { createCursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { currentTenant } from '@tradewind/chassis/tenant.ts';
import { decodeWrite } from '@tradewind/declaration/routes/write-token.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { AnyRow, ListOptions, Page, ReadOptions, ViewReader } from '../declared-view.ts';
import type { FieldValue } from '../definition.ts';
import { viewErrors } from '../errors.ts';
import { streamOf } from '../fold/changes.ts';
import { isKey } from '../fold/fold.ts';
import { isFieldValue, termOf } from '../fold/terms.ts';
import type { RunningView } from '../running-view.ts';
import type { RowQuery, StoredRow } from '../store/port.ts';
import type { Arrivals } from './arrivals.ts';

export const DEFAULT_PAGE_SIZE = 50;
/** A read stops waiting this long before its deadline, so that the response still reaches the caller. */
const DEADLINE_MARGIN_MS = 50;

const keyCursor = createCursorCodec<string>({
  write: (key) => `k1.${key}`,
  read: (text) => (text.startsWith('k1.') && isKey(text.slice(3)) ? text.slice(3) : undefined),
});

/** The version of the view whose live generation a read uses. */
interface Source {
  version: number;
  by: readonly string[];
}

export interface Waiting {
  arrivals: Arrivals;
  patienceMs: number;
  onWaited(outcome: 'arrived' | 'behind'): void;
}

/**
 * Reads the live generation of this process's version of a view. Until that generation is built, it reads another
 * version's, provided that this has the needed index, and rows that fit the current schema. It reads only the scope
 * of the current tenant.
 */
export class Reader implements ViewReader {
  readonly #running: RunningView;
  readonly #waiting: Waiting;
  #built = false;

  constructor(running: RunningView, waiting: Waiting) {
    this.#running = running;
    this.#waiting = waiting;
  }

  async get(given: string | number, options: ReadOptions = {}): Promise<AnyRow | undefined> {
    const key = String(given);
    const source = await this.#sourceAfter(options);
    const [found] = isKey(key) ? await this.#read(source, { key }) : [];
    const row = found && parseRow(found);
    return row && matches(row, conditionsOf(options)) ? this.#fitted(row, source) : undefined;
  }

  async list(options: ListOptions = {}): Promise<Page<AnyRow>> {
    const { cursor, limit = DEFAULT_PAGE_SIZE } = options;
    if (!Number.isSafeInteger(limit) || limit < 1) throw new RangeError('limit must be a whole number of at least 1');
    const afterKey = cursor ? keyCursor.decode(cursor) : '';
    const conditions = conditionsOf(options);
    const source = await this.#sourceAfter(options);
    const [unindexed] = conditions.find(([field]) => !source.by.includes(field)) ?? [];
    if (unindexed !== undefined) throw this.#lacksIndex(unindexed);
    const terms = conditions.map(([field, value]) => termOf(field, value));
    const found = await this.#read(source, { terms, afterKey, limit: limit + 1 });
    const last = found.length > limit ? found[limit - 1] : undefined;
    return {
      items: found.slice(0, limit).map((each) => this.#fitted(parseRow(each), source)),
      ...(last && { nextCursor: keyCursor.encode(last.key) }),
    };
  }

  /**
   * Waits until the view has folded the write `after`, and returns the view version to read. The wait and the read must
   * use the same version, since each version is at its own position in the log.
   */
  async #sourceAfter({ after, deadline = Infinity }: ReadOptions): Promise<Source> {
    const { view, store, runtime } = this.#running;
    const write = after === undefined ? undefined : (decodeWrite(after) ?? refuseToken());
    const source = await this.#source();
    if (!write || !view.fold.topics.includes(topicOf(write.service))) return source;
    const { arrivals, patienceMs } = this.#waiting;
    const stream = streamOf(topicOf(write.service), write.stream, currentTenant());
    const arrived = await arrivals.waitFor(
      stream,
      Math.min(patienceMs, deadline - DEADLINE_MARGIN_MS - runtime.clock.now()),
      async () =>
        (await store.streamVersion({ view: view.storedAs, version: source.version }, stream)) >= write.version,
    );
    this.#waiting.onWaited(arrived ? 'arrived' : 'behind');
    if (!arrived) throw viewErrors.error('view-behind');
    return source;
  }

  async #source(): Promise<Source> {
    const { view, catalogues } = this.#running;
    if (this.#built) return view;
    const built = [...(await catalogues.all())].filter(([, { live }]) => live !== undefined);
    this.#built = built.some(([version]) => version === view.version);
    if (this.#built) return view;
    const [newest] = built.toSorted(([, a], [, b]) => b.usedAt - a.usedAt);
    if (!newest) throw viewErrors.error('view-rebuilding');
    return { version: newest[0], by: newest[1].by };
  }

  async #read({ version }: Source, query: RowQuery): Promise<StoredRow[]> {
    const { view, store } = this.#running;
    const found = await store.read({ view: view.storedAs, version, tenant: currentTenant() }, query);
    if (found) return this.#opened(found);
    this.#built = false;
    throw viewErrors.error('view-rebuilding');
  }

  async #opened(found: StoredRow[]): Promise<StoredRow[]> {
    const { view, personal } = this.#running;
    const rows = await personal?.rows(
      'open',
      view.fold.personal,
      found.map(({ row }) => row),
    );
    return rows ? found.map(({ key, row }, at) => ({ key, row: rows[at] ?? row })) : found;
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

function parseRow({ row }: StoredRow): AnyRow {
  return JSON.parse(row) as AnyRow;
}

function conditionsOf({ where = {} }: ReadOptions): [string, FieldValue][] {
  return Object.entries(where).flatMap(([field, value]) => (value === undefined ? [] : [[field, value]]));
}

function matches(row: AnyRow, conditions: [string, FieldValue][]): boolean {
  return conditions.every(([field, wanted]) => {
    const value = row[field];
    return isFieldValue(value) && String(value) === String(wanted);
  });
}

function refuseToken(): never {
  throw requestInvalid([{ pointer: '/query/after', detail: 'Send `after` as a write returned it.' }]);
}
