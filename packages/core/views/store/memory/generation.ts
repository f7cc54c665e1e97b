import { scopedKey, splitKey } from '../../fold/scope.ts';
import { PACK_DIGITS, packRange, toPacks, unpack } from '../packs.ts';
import {
  compareKeys,
  isInRange,
  partitionName,
  type Changes,
  type CommitResult,
  type Entry,
  type EntryChanges,
  type EntryPlace,
  type EntryQuery,
  type Position,
  type RowQuery,
  type Scan,
  type StoredRow,
  type StoredTotal,
  type TermRange,
  type TotalChange,
} from '../port.ts';
import { MemoryKeptEvents } from './kept-events.ts';

/** The data of one generation in memory, of all its scopes. */
export class MemoryGeneration {
  readonly rows = new Map<string, { row: string; terms: string[] }>();
  /** The row keys for each index term of each scope. Every row has the empty term, and a pack has the term of its entries. */
  readonly index = new Map<string, Set<string>>();
  /** The totals by the scoped term of their group. */
  readonly totals = new Map<string, StoredTotal>();
  readonly streams = new Map<string, number>();
  readonly positions = new Map<string, Position>();
  readonly kept = new MemoryKeptEvents();

  check({ positions, streams, rows, kept }: Changes): CommitResult {
    if (positions.some((each) => (this.positions.get(partitionName(each))?.next ?? 0) !== each.from))
      return 'overtaken';
    const holds =
      streams.every(({ key, before }) => (this.streams.get(key) ?? 0) === before) &&
      rows.every(({ key, before }) => this.rows.get(key)?.row === before);
    return holds && (!kept || this.#knowsKept(rows, kept)) ? 'committed' : 'conflict';
  }

  #knowsKept(rows: Changes['rows'], kept: NonNullable<Changes['kept']>): boolean {
    const changed = new Set(rows.map(({ key }) => key));
    const hasUnseenRow = kept.some(({ key, isRowless }) => isRowless && !changed.has(key) && this.rows.has(key));
    return !hasUnseenRow && this.kept.areKnown([...changed], kept);
  }

  apply({ positions, streams, rows, totals = [], kept = [], entries }: Changes): void {
    for (const { topic, partition, next } of positions)
      this.positions.set(partitionName({ topic, partition }), { topic, partition, next });
    for (const { key, after } of streams) {
      if (after === 0) this.streams.delete(key);
      else this.streams.set(key, after);
    }
    for (const row of rows) this.#change(row);
    for (const total of totals) this.#add(total);
    for (const change of kept) this.kept.apply(change);
    if (entries) this.#append(entries);
  }

  #append({ cleared, added }: EntryChanges): void {
    for (const scoped of cleared)
      for (const key of [...(this.index.get(scoped) ?? [])])
        this.#change({ key: scopedKey(splitKey(scoped).tenant, key), after: undefined, terms: [] });
    for (const { term: scoped, entries } of added) {
      const { tenant, key: term } = splitKey(scoped);
      for (const after of toPacks(entries)) {
        const number = String((this.index.get(scoped)?.size ?? 0) + 1).padStart(PACK_DIGITS, '0');
        this.#change({ key: scopedKey(tenant, packRange(term).from + number), after, terms: [term] });
      }
    }
  }

  findEntries(tenant: string | undefined, { term = '', after, limit }: EntryQuery): (StoredRow & EntryPlace)[] {
    const isAhead = ({ key, place }: EntryPlace) => !after || (compareKeys(key, after.key) || place - after.place) > 0;
    return this.find(tenant, { terms: [term], afterKey: '', limit: Infinity })
      .flatMap(({ key, row }) => unpack(row).map((entry, at) => ({ key, place: at + 1, row: entry })))
      .filter(isAhead)
      .slice(0, limit);
  }

  #change({ key: scoped, after, terms }: Omit<Changes['rows'][number], 'before'>): void {
    const { tenant, key } = splitKey(scoped);
    const namesOf = (some: string[]) => ['', ...some].map((term) => scopedKey(tenant, term));
    for (const name of namesOf(this.rows.get(scoped)?.terms ?? [])) this.index.get(name)?.delete(key);
    if (after === undefined) return void this.rows.delete(scoped);
    this.rows.set(scoped, { row: after, terms });
    for (const name of namesOf(terms)) this.index.set(name, (this.index.get(name) ?? new Set<string>()).add(key));
  }

  find(tenant: string | undefined, query: RowQuery): StoredRow[] {
    const keys = 'key' in query ? [query.key] : this.#keysOf(tenant, query);
    return keys.flatMap((key) => {
      const found = this.rows.get(scopedKey(tenant, key));
      return found ? [{ key, row: found.row }] : [];
    });
  }

  sortedPositions(): Position[] {
    return structuredClone([...this.positions.values()]).sort(
      (a, b) => compareKeys(a.topic, b.topic) || a.partition - b.partition,
    );
  }

  #keysOf(tenant: string | undefined, { terms, afterKey, limit }: Exclude<RowQuery, { key: string }>): string[] {
    const [first = '', ...others] = terms;
    const having = (term: string) => this.index.get(scopedKey(tenant, term));
    return [...(having(first) ?? [])]
      .filter((key) => compareKeys(key, afterKey) > 0 && others.every((term) => having(term)?.has(key)))
      .sort(compareKeys)
      .slice(0, limit);
  }

  scan(tenant: string | undefined, { range, having, descending, after, limit }: Scan): (StoredRow & Entry)[] {
    const compare = (a: Entry, b: Entry) =>
      (descending ? -1 : 1) * (compareKeys(a.term, b.term) || compareKeys(a.key, b.key));
    return this.#rowsOf(tenant)
      .filter(({ terms }) => having.every((each) => terms.some((term) => isInRange(term, each))))
      .flatMap(({ key, row, terms }) => {
        const [term] = terms.filter((each) => isInRange(each, range)).sort(compareKeys);
        return term === undefined ? [] : [{ key, row, term }];
      })
      .filter((each) => !after || compare(each, after) > 0)
      .sort(compare)
      .slice(0, limit);
  }

  countEntries(tenant: string | undefined, range: TermRange): number {
    return this.#rowsOf(tenant).flatMap(({ terms }) => terms.filter((term) => isInRange(term, range))).length;
  }

  totalsIn(tenant: string | undefined, range: TermRange): StoredTotal[] {
    return [...this.totals]
      .filter(([key, { term }]) => splitKey(key).tenant === tenant && isInRange(term, range))
      .map(([, total]) => total)
      .sort((a, b) => compareKeys(a.term, b.term));
  }

  #rowsOf(tenant: string | undefined): (StoredRow & { terms: string[] })[] {
    return [...(this.index.get(scopedKey(tenant, '')) ?? [])].flatMap((key) => {
      const found = this.rows.get(scopedKey(tenant, key));
      return found ? [{ key, ...found }] : [];
    });
  }

  #add({ key, fields, count, sums }: TotalChange): void {
    const before = this.totals.get(key);
    const after = {
      term: splitKey(key).key,
      fields,
      count: (before?.count ?? 0) + count,
      sums: sums.map((sum, at) => String(BigInt(before?.sums[at] ?? 0) + BigInt(sum))),
    };
    if (after.count === 0) this.totals.delete(key);
    else this.totals.set(key, after);
  }
}
