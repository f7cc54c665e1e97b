import { hasEventStore, type Catalog, type Table } from './catalog.ts';

/** A table of the old database, and the table that gets its rows. */
export interface TablePair {
  from: Table;
  to: Table;
}

export interface Pairing {
  /** The table of an event store's events, to which rows are only ever added. */
  events: TablePair | undefined;
  /** The other tables. Those of one group are copied in one transaction, since foreign keys join them. */
  groups: TablePair[][];
}

export const EVENTS = 'public.events';
/** Leases are not copied: their holders have stopped, and the new relays would wait until they expire. */
const LEASES = 'public.relay_leases';

/** Says how two databases differ in their migrations, tables or columns; undefined if the rows of one fit the other. */
export function findMisfit(from: Catalog, to: Catalog): string | undefined {
  const onlyIn = (these: string[], those: string[]) => these.find((each) => !those.includes(each));
  // The new database knows a renamed migration only by the name that it has today.
  const synonyms = from.synonyms.filter((names) => names.some((name) => to.migrations.includes(name))).flat();
  const aspects: [what: string, list: (catalog: Catalog) => string[]][] = [
    ['migration', ({ migrations }) => [...migrations, ...synonyms]],
    ['table', ({ tables }) => tables.map(({ name }) => name)],
    ['column', ({ tables }) => tables.flatMap(({ name, columns }) => columns.map((column) => `${name}.${column}`))],
    ['primary key', ({ tables }) => tables.map(({ name, key }) => `${name} (${key.join(', ')})`)],
    ['sequence', ({ sequences }) => sequences.map(({ name }) => name)],
  ];
  for (const [what, list] of aspects) {
    const [extra, missing] = [onlyIn(list(from), list(to)), onlyIn(list(to), list(from))];
    if (extra !== undefined) return `only the old database has the ${what} ${extra}`;
    if (missing !== undefined) return `only the new database has the ${what} ${missing}`;
  }
  return undefined;
}

/** Pairs the tables of two databases that fit. */
export function pairTables(source: Catalog, target: Catalog): Pairing {
  const pairs = source.tables.flatMap((from) =>
    target.tables.filter(({ name }) => name === from.name).map((to) => ({ from, to })),
  );
  const isOfStore = ({ to }: TablePair, name: string) => hasEventStore(source) && to.name === name;
  const events = pairs.find((pair) => isOfStore(pair, EVENTS) && !pair.to.isLinked);
  const others = pairs.filter((pair) => pair !== events && !isOfStore(pair, LEASES));
  const linked = others.filter(({ to }) => to.isLinked);
  const single = others.filter(({ to }) => !to.isLinked).map((pair) => [pair]);
  return { events, groups: linked.length > 0 ? [...single, linked] : single };
}
