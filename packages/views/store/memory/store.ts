import { scopedKey, splitKey } from '../../fold/scope.ts';
import {
  compareKeys,
  partitionName,
  type Changes,
  type CommitResult,
  type Position,
  type RowQuery,
  type Snapshot,
  type StoredCatalogue,
  type StoredRow,
  type ViewStore,
  type ViewVersion,
} from '../port.ts';

class MemoryGeneration {
  readonly rows = new Map<string, { row: string; terms: string[] }>();
  /** The row keys for each index term of each scope. Every row has the empty term. */
  readonly index = new Map<string, Set<string>>();
  readonly streams = new Map<string, number>();
  readonly positions = new Map<string, Position>();

  check({ positions, streams, rows }: Changes): CommitResult {
    if (positions.some((each) => (this.positions.get(partitionName(each))?.next ?? 0) !== each.from))
      return 'overtaken';
    const holds =
      streams.every(({ key, before }) => (this.streams.get(key) ?? 0) === before) &&
      rows.every(({ key, before }) => this.rows.get(key)?.row === before);
    return holds ? 'committed' : 'conflict';
  }

  apply({ positions, streams, rows }: Changes): void {
    for (const { topic, partition, next } of positions)
      this.positions.set(partitionName({ topic, partition }), { topic, partition, next });
    for (const { key, after } of streams) this.streams.set(key, after);
    for (const row of rows) this.#change(row);
  }

  #change({ key: scoped, after, terms }: Changes['rows'][number]): void {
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
}

/** The data of the in-memory view store, which survives a simulated crash. */
export class DurableViews {
  /** The catalogues as JSON, by view and version. */
  readonly catalogues = new Map<string, Map<number, string>>();
  readonly generations = new Map<string, MemoryGeneration>();
}

/** Creates an in-memory view store. Every operation is atomic. */
export function memoryViewStore(durable = new DurableViews()): ViewStore {
  const { catalogues, generations } = durable;
  const parse = (text: string) => ({ live: undefined, ...JSON.parse(text) }) as StoredCatalogue;
  const catalogueOf = ({ view, version }: ViewVersion) => {
    const text = catalogues.get(view)?.get(version);
    return text === undefined ? undefined : parse(text);
  };
  const named = (generation: string) => generations.get(generation) ?? new MemoryGeneration();
  const liveOf = (of: ViewVersion) => {
    const live = catalogueOf(of)?.live;
    return live === undefined ? undefined : named(live);
  };
  return {
    catalogues: async (view) =>
      [...(catalogues.get(view)?.values() ?? [])].map(parse).sort((a, b) => b.version - a.version),
    async saveCatalogue({ view, version }, { live, writable, notes }, revision) {
      if ((catalogueOf({ view, version })?.revision ?? 0) !== revision) return false;
      const text = JSON.stringify({ version, revision: revision + 1, live, writable, notes });
      catalogues.set(view, (catalogues.get(view) ?? new Map<number, string>()).set(version, text));
      return true;
    },
    async load(generation, wanted) {
      const { rows, streams } = named(generation);
      return {
        rows: pick(wanted.keys, (key) => rows.get(key)?.row),
        streams: pick(wanted.streams, (stream) => streams.get(stream)),
      };
    },
    async commit({ generation, isLive, ...of }, changes) {
      const catalogue = catalogueOf(of);
      if (!catalogue?.writable.includes(generation) || (catalogue.live === generation) !== isLive) return 'closed';
      const kept = named(generation);
      const result = kept.check(changes);
      if (result !== 'committed') return result;
      kept.apply(changes);
      generations.set(generation, kept);
      return result;
    },
    positions: async (generation) => named(generation).sortedPositions(),
    countRows: async (generation) => named(generation).rows.size,
    purge: async (generation) => generations.delete(generation),
    read: async (of, query) => liveOf(of)?.find(of.tenant, query),
    streamVersion: async (of, stream) => liveOf(of)?.streams.get(stream) ?? 0,
    snapshot: async (generation) => snapshotOf(generation, named(generation)),
    ping: async () => undefined,
    close: async () => undefined,
  };
}

function pick<Value>(keys: string[], find: (key: string) => Value | undefined): Map<string, Value> {
  return new Map(
    keys.flatMap((key) => {
      const value = find(key);
      return value === undefined ? [] : [[key, value] as const];
    }),
  );
}

function snapshotOf(generation: string, kept: MemoryGeneration): Snapshot {
  const rows = [...kept.rows].map(([key, { row }]) => ({ key, row })).sort((a, b) => compareKeys(a.key, b.key));
  return {
    generation,
    positions: kept.sortedPositions(),
    async *rows(keys) {
      yield* keys ? rows.filter(({ key }) => keys.includes(key)) : rows;
    },
    close: async () => undefined,
  };
}
