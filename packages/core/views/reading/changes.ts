import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { toOffsets, type ChangeSource } from '../../http/runtime/live/change-source.ts';
import { dependOn, toLiveRoute } from '../../http/runtime/live/live-route.ts';
import { intentOf } from '../fold/changes.ts';
import { scopedKey, splitKey } from '../fold/scope.ts';
import { termOf, termsOf } from '../fold/terms.ts';
import type { RunningView } from '../running-view.ts';
import { bytesOfRows, type Scope, type StoredRow, type ViewStore } from '../store/port.ts';
import { answerPending } from './pending.ts';

/** Marks the generation of another version, whose keys this process cannot work out. */
const FOREIGN = 'foreign:';

const rowName = (key: string) => `row:${key}`;
const termName = (term: string) => `term:${term}`;
/** Changes with any row of a scope. */
const ANY_ROW = 'any';

/** Names a view's source of changes. */
export function sourceOf({ name }: { name: string }): string {
  return `view.${name}`;
}

/** Lets the gateway serve a route of a view as an event stream, and wait for its `after`. */
export function toLiveViewRoute(view: { name: string }, route: Route): Route {
  return toLiveRoute({ ...route, handle: (asked) => route.handle(asked).catch(answerPending) }, sourceOf(view));
}

/** Wraps a store so that each read notes what its result depends on. */
export function notingReads(store: ViewStore): ViewStore {
  const note = ({ tenant }: Scope, names: () => string[]) =>
    dependOn(() => names().map((name) => scopedKey(tenant, name)));
  return {
    ...store,
    async read(of, query) {
      const found = await store.read(of, query);
      note(of, () => ('key' in query ? [rowName(query.key)] : dependenciesOfList(query.terms[0], found)));
      return found;
    },
    async readEntries(of, query) {
      const found = await store.readEntries(of, query);
      note(of, () => dependenciesOfList(query.term));
      return found;
    },
    async scan(of, scan) {
      const found = await store.scan(of, scan);
      note(of, () => dependenciesOfList(scan.filter, found));
      return found;
    },
    async totals(of, range, limit) {
      const found = await store.totals(of, range, limit);
      note(of, () => [ANY_ROW]);
      return found;
    },
  };
}

/** A list changes if one of its rows does, or if a row changes that now has the list's first term. */
function dependenciesOfList(term: string | undefined, found: StoredRow[] = []): string[] {
  return term === undefined ? [ANY_ROW] : [termName(term), ...found.map(({ key }) => rowName(key))];
}

/** Tells which rows have changed from the records that the live generation has folded. */
export function changesOf({ view, store, catalogues, arrivals }: RunningView): ChangeSource {
  return {
    name: sourceOf(view),
    channelsOf: () => [arrivals.commits],
    async readHead() {
      const all = await catalogues.all();
      const own = all.get(view.version)?.live;
      // Until its own rows are built, a process reads those of the version that ran last.
      const generation =
        own ?? [...all.values()].toSorted((a, b) => b.usedAt - a.usedAt).find(({ live }) => live)?.live;
      if (generation === undefined) return { copy: FOREIGN, offsets: {} };
      return { copy: own ?? FOREIGN + generation, offsets: toOffsets(await store.positions(generation)) };
    },
    async namesIn(records, { copy: generation }) {
      // An open stream asks after each commit, and waits for the next.
      if (records.length > 0) arrivals.waiters.announce();
      if (records.length > 0 && generation.startsWith(FOREIGN)) return undefined;
      const keys = [...new Set(records.flatMap((record) => intentOf(view.fold, record)?.step?.key ?? []))];
      if (keys.length === 0) return [];
      const { appendsTo } = view.fold;
      if (appendsTo !== undefined)
        return keys
          .map(splitKey)
          .flatMap(({ tenant, key }) =>
            [ANY_ROW, termName(termOf(appendsTo, key))].map((name) => scopedKey(tenant, name)),
          );
      const { rows } = await store.load(generation, { keys, streams: [] }, PAGE_BYTES);
      if (keys.length > 1 && bytesOfRows(rows.values()) >= PAGE_BYTES) return undefined;
      return keys.flatMap((scoped) => {
        const { tenant, key } = splitKey(scoped);
        const terms = termsOf(JSON.parse(rows.get(scoped) ?? '{}') as Record<string, unknown>, view.by);
        return [ANY_ROW, rowName(key), ...terms.map(termName)].map((name) => scopedKey(tenant, name));
      });
    },
  };
}
