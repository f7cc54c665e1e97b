import { databaseOf, withDatabase } from '@tradewind/chassis/postgres/hosts.ts';
import { inSchema, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import type { LogDatabase } from './database.ts';

/** The SQL for the offsets at which retention has cut a store's topic, as a JSON array. Below them, its records have holes. */
export const CUTS = `(select data -> 'firsts' from levels where name = 'store:deleted:expiry')`;
const ENDS = {
  name: 'store-ends',
  text: `
  select (select max(record_offset) + 1 from log_records r where r.partition = p.partition), ${CUTS} ->> p.partition
  from unnest($1::int[]) with ordinality as p (partition, n) order by n`,
};
const FIRST_SINCE = {
  name: 'store-first-since',
  text: 'select record_offset from log_records where partition = $1 and taken_at >= $2 order by record_offset limit 1',
};

/** A partition as the log's own tables have it. `next` is out of date if a store holds the partition. */
interface KnownEnd {
  partition: number;
  first?: number;
  next: number;
  store: string | null;
}

/** Returns the name by which the log finds an event store: its schema, or its database. */
export function storeNameOf(url: string): string {
  return schemaOf(url) ?? databaseOf(url);
}

/** The event stores that hold topics of a log. Each is read through its view `log_records`. */
export class Stores {
  readonly #url: string;
  readonly #connect: (url: string) => LogDatabase;
  readonly #databases = new Map<string, LogDatabase>();

  /** @param url that of the log */
  constructor(url: string, connect: (url: string) => LogDatabase) {
    this.#url = url;
    this.#connect = connect;
  }

  database(store: string): LogDatabase {
    const url = this.#url;
    const database =
      this.#databases.get(store) ?? this.#connect(schemaOf(url) ? inSchema(url, store) : withDatabase(url, store));
    this.#databases.set(store, database);
    return database;
  }

  /** Gives the partitions that stores hold their present ends. */
  async withEnds<End extends KnownEnd>(partitions: End[]): Promise<End[]> {
    const held = new Map<End, unknown[] | undefined>();
    for (const [store, own] of Map.groupBy(partitions, (each) => each.store)) {
      const rows = store === null ? [] : await this.database(store).rows(ENDS, [own.map((each) => each.partition)]);
      for (const [at, each] of own.entries()) held.set(each, rows[at]);
    }
    return partitions.map((each) => {
      const [next, cut] = held.get(each) ?? [];
      const first = Math.max(each.first ?? 0, Number(cut ?? 0));
      return { ...each, first, next: Math.max(first, Number(next ?? each.next)) };
    });
  }

  /** Returns the first offset that a store has given at this time or later. */
  async firstSince(store: string, partition: number, time: number): Promise<number | undefined> {
    const [row] = await this.database(store).rows(FIRST_SINCE, [partition, Math.floor(time)]);
    return row && Number(row[0]);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#databases.values()].map((each) => each.close()));
  }
}
