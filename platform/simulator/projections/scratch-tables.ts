import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type { TableTransaction } from '@tradewind/core/tables/port.ts';
import { prepareTables } from '@tradewind/core/tables/postgres/migrating/prepare.ts';
import { openTables } from '@tradewind/core/tables/postgres/store.ts';
import { adoptTables } from '@tradewind/core/tables/projection/adopt-tables.ts';
import type { Projection } from '@tradewind/core/tables/projection/definition.ts';
import { Effects } from '@tradewind/core/tables/projection/effects.ts';
import { foldEvents, type Folding } from '@tradewind/core/tables/projection/fold.ts';
import { firstState } from '@tradewind/core/tables/projection/state.ts';
import type { Tenants } from '@tradewind/core/tenants/tenants.ts';
import { showValue } from '@tradewind/simulation/given/story.ts';
import type { Delivery } from './deliveries.ts';
import { withScratchDatabase } from './scratch-database.ts';

interface Table {
  name: string;
  sql: string;
  hasTenant: boolean;
  /** The columns that a sequence, the clock or chance fills, and that so differ between two folds. */
  generated: string[];
}

const TABLES = `
  select table_name as name, format('%I.%I', table_schema, table_name) as sql, bool_or(column_name = 'tenant') as "hasTenant",
    coalesce(array_agg(column_name::text) filter (where is_identity = 'YES' or column_default ~* 'nextval|uuid|random|now\\(|_timestamp'), '{}') as generated
  from information_schema.columns where table_schema = $1 and table_name = any($2) group by table_schema, table_name`;

/** The tenant of an event that names none, if the tables have tenants. */
const TEST_TENANT = 'test';

/** A projection on a scratch database, with the code that folds in a running service. */
export class ScratchTables {
  readonly folding: Folding;
  /** The tenant of an event that names none. */
  readonly tenant: string | undefined;
  readonly #tables: Table[];

  private constructor(folding: Folding, tables: Table[], tenant: string | undefined) {
    this.folding = folding;
    this.tenant = tenant;
    this.#tables = tables;
  }

  /** A projection does not know its service, so its tables have tenants here if one has that column. */
  static with<Result>(projection: Projection, work: (tables: ScratchTables) => Promise<Result>): Promise<Result> {
    const { into, fills } = projection.definition;
    return withScratchDatabase(async (url) => {
      const { schema } = await prepareTables(into.definition, { url });
      const client = new StandardClient({ url, queryTimeoutMs: 0 });
      await client.connect();
      const { rows } = await client.query<Table>(TABLES, [schema, fills]).finally(() => client.end());
      const tenants: Tenants | undefined = rows.some(({ hasTenant }) => hasTenant) ? { first: TEST_TENANT } : undefined;
      const store = await openTables(into.definition, { url, tenants });
      try {
        const folding = { projection, effects: new Effects(projection, tenants), store };
        await adoptTables(folding, 0);
        return await work(new ScratchTables(folding, rows, tenants && TEST_TENANT));
      } finally {
        await store.close();
      }
    });
  }

  /** Empties the tables as a rebuild does, and folds each event in a commit of its own. */
  async refill(deliveries: Delivery[]): Promise<void> {
    const { store, projection } = this.folding;
    const progressIn = (transaction: TableTransaction) => store.progressOf(projection.name, transaction);
    await store.transact('write', async (transaction) => {
      await store.contentsIn(transaction).empty(projection.definition.fills);
      await progressIn(transaction).reset();
    });
    for (const each of deliveries)
      await store
        .transact('write', async (transaction) => {
          const { streams } = await foldEvents(this.folding, transaction, [each]);
          await progressIn(transaction).save(firstState(projection.version, 0), streams);
        })
        .catch((cause: unknown) => {
          const { type, data } = each.envelope;
          throw new Error(
            `the projection ${projection.name} would park ${type} ${showValue(data)}: ${errorMessage(cause)}`,
            { cause },
          );
        });
  }

  /** Returns the rows of all tenants, as PostgreSQL writes them in JSON. */
  async rowsOf(name: string, without: string[] = []): Promise<Record<string, unknown>[]> {
    const table = this.#tables.find((each) => each.name === name);
    if (!table) throw new RangeError(`${name} is not in "fills" of the projection ${this.folding.projection.name}`);
    const statement = { text: `select to_jsonb(t.*) - $1::text[] as row from ${table.sql} t`, values: [without] };
    const { rows } = await this.folding.store.transact('read', ({ connection }) =>
      connection.query<{ row: Record<string, unknown> }>(statement),
    );
    return rows.map(({ row }) => row);
  }

  /** Returns a sorted line for each row of each table, without the generated columns. */
  async dump(): Promise<string[]> {
    const linesOf = async ({ name, generated }: Table) =>
      (await this.rowsOf(name, generated)).map((row) => `${name} ${JSON.stringify(row)}`);
    return (await Promise.all(this.#tables.map(linesOf))).flat().sort();
  }
}
