import { hash } from 'node:crypto';
import { scopedKey, splitKey } from '../../fold/scope.ts';
import { unpack } from '../packs.ts';
import {
  compareKeys,
  type Snapshot,
  type StoredCatalogue,
  type StoredRow,
  type ViewStore,
  type ViewVersion,
} from '../port.ts';
import { MemoryGeneration } from './generation.ts';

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
      const { rows, streams, kept } = named(generation);
      return {
        rows: pick(wanted.keys, (key) => rows.get(key)?.row),
        streams: pick(wanted.streams, (stream) => streams.get(stream)),
        kept: pick(wanted.keys, (key) => {
          const head = kept.headOf(key);
          return head && { head };
        }),
      };
    },
    loadKept: async (generation, since) =>
      [...since].flatMap(([key, time]) =>
        named(generation)
          .kept.load(key, time)
          .map((entry) => ({ ...entry, key })),
      ),
    hasKept: async (generation, before) => named(generation).kept.hasBefore(before),
    async dropKept(generation, before) {
      named(generation).kept.dropBefore(before);
      return false;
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
    countRows: async (generation, upTo = Infinity) => Math.min(named(generation).rows.size, upTo),
    async findWithout(generation, { term, after, limit }) {
      const page = [...named(generation).rows]
        .filter(([key]) => after === undefined || compareKeys(key, after) > 0)
        .sort(([a], [b]) => compareKeys(a, b))
        .slice(0, limit);
      const rows = page.flatMap(([key, { row, terms }]) => (terms.includes(term) ? [] : [{ key, row }]));
      return { rows, last: page[limit - 1]?.[0] };
    },
    purge: async (generation) => generations.delete(generation),
    read: async (of, query) => liveOf(of)?.find(of.tenant, query),
    async readEntries(of, query) {
      const generation = catalogueOf(of)?.live;
      if (generation === undefined) return undefined;
      const found = named(generation).findEntries(of.tenant, query);
      return found.map((each) => ({ ...each, generation }));
    },
    scan: async (of, scan) => liveOf(of)?.scan(of.tenant, scan),
    countEntries: async (of, ranges, most) =>
      ranges.map((range) => Math.min(most, liveOf(of)?.countEntries(of.tenant, range) ?? 0)),
    totals: async (of, range, limit) => liveOf(of)?.totalsIn(of.tenant, range).slice(0, limit),
    streamVersion: async (of, stream) => liveOf(of)?.streams.get(stream) ?? 0,
    snapshot: async (generation) => snapshotOf(generation, named(generation)),
    publish: async () => undefined,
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
  const byKey = (a: StoredRow, b: StoredRow) => compareKeys(a.key, b.key);
  const stored = [...kept.rows].map(([key, each]) => ({ key, ...each })).sort(byKey);
  const rows = stored.map(({ key, row }) => ({ key, row }));
  const listEntries = () =>
    stored
      .flatMap(({ key, row, terms: [term = ''] }) =>
        unpack(row).map((entry) => ({ key: scopedKey(splitKey(key).tenant, term), row: entry })),
      )
      .sort(byKey);
  return {
    generation,
    positions: kept.sortedPositions(),
    async *rows(keys) {
      yield* keys ? rows.filter(({ key }) => keys.includes(key)) : rows;
    },
    async *entries(terms) {
      yield* listEntries().filter(({ key }) => terms?.includes(key) ?? true);
    },
    async *digests(of) {
      const all = of === 'rows' ? rows : listEntries();
      const hashes = all.map(({ key, row }) => BigInt(`0x${hash('sha1', `${key}\n${row}`)}`));
      yield { count: all.length, sum: hashes.reduce((sum, each) => sum + each, 0n) };
    },
    close: async () => undefined,
  };
}
