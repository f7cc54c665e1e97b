import type { KeptEvent } from '../../../parts/event-times.ts';
import type { KeptChange, KeptEntry } from '../../fold/kept-events.ts';
import type { ViewStore } from '../port.ts';
import type { Query } from './reads.ts';
import { fromColumns, toColumnLists, toColumns } from './scopes.ts';
import * as sql from './statements.ts';

const DROPPED_AT_ONCE = 10_000;

type StoredEntry = Omit<KeptEntry, 'event'> & { scope: string; key: string; event: KeptEvent };

/** The methods of a view store for the events that wait for their rows. */
export function keptEventsIn(query: Query): Pick<ViewStore, 'loadKept' | 'hasKept' | 'dropKept'> {
  return {
    async loadKept(generation, since) {
      const values = [...toColumnLists(generation, [...since.keys()]), [...since.values()]];
      const found = await query<StoredEntry>(sql.LOAD_KEPT, values);
      return found.map(({ scope, key, ...entry }) => ({ ...entry, key: fromColumns(generation, { scope, key }) }));
    },
    hasKept: async (generation, before) => (await query(sql.HAS_KEPT, [generation, before])).length > 0,
    dropKept: async (generation, before) =>
      (await query(sql.DROP_KEPT, [generation, before, DROPPED_AT_ONCE])).length === DROPPED_AT_ONCE,
  };
}

/** Returns the last two arguments of `views.commit_keeping`. */
export function toKeptArguments(generation: string, changes: KeptChange[]): (string | null)[] {
  if (changes.length === 0) return [null, null];
  const heads = changes.map(({ key, before, dropFrom, isRowless }) => ({
    ...toColumns(generation, key),
    ...before,
    dropFrom,
    isRowless,
  }));
  // An event travels as text, since PostgreSQL refuses to take apart JSON that has a NUL or half a surrogate pair.
  const added = changes.flatMap(({ key, added: entries }) =>
    entries.map((each) => ({ ...each, ...toColumns(generation, key), event: JSON.stringify(each.event) })),
  );
  return [JSON.stringify(heads), JSON.stringify(added)];
}
