import type pg from 'pg';
import { Batcher } from 'tradewind/chassis/batcher.ts';
import { migrate as runMigrations } from 'tradewind/chassis/postgres/migrate.ts';
import { PostgresPool, type PostgresPoolOptions } from 'tradewind/chassis/postgres/pool.ts';
import type { ChargeStore, ChargeRecord, NewChargeRecord, PartRefundRecord } from '../charge-store.ts';
import { providerErrors } from '../../provider/port.ts';

interface ChargeRow {
  key: string;
  order_id: string;
  amount: string;
  currency: string;
  payment_method: string;
  status: ChargeRecord['status'];
  reference: string;
  charges: number;
  refunds: number;
  mended: boolean;
  at: Date;
}

/** The most charges that share a statement, and the least time between two such statements. */
const MAX_BATCH = 200;
const BATCH_EVERY_MS = 10;
/** Matches the SQLSTATE of a value or a row that the server refuses. */
const REFUSED_VALUE = /^(22|23|54)...$/;

/**
 * Inserts charges in the order of their keys, so that two processes do not deadlock. If two charges have the same key,
 * the first is kept.
 */
const RECORD = {
  name: 'book-enter',
  text: `insert into entries (key, order_id, amount, currency, payment_method, status, reference, charges, refunds, at)
    select key, order_id, amount, currency, method, status, reference, (status = 'taken')::int, 0, to_timestamp(at / 1000)
    from rows from (json_to_recordset($1) as (key text, "orderId" text, amount bigint, currency text, "paymentMethod" text,
      status text, reference text, at float8)) with ordinality as e(key, order_id, amount, currency, method, status, reference, at, n)
    order by key collate "C", n
    on conflict (key) do nothing returning *`,
};
const REFUND = {
  name: 'book-refund',
  text: `insert into entries as entry (key, order_id, amount, currency, payment_method, status, reference, charges, refunds, at)
    values ($1, '', 0, 'XXX', '', 'closed', '', 0, 0, to_timestamp($2::double precision / 1000))
    on conflict (key) do update set
      status = case entry.status when 'taken' then 'refunded' else entry.status end,
      refunds = entry.refunds + case entry.status when 'taken' then 1 else 0 end
    returning *`,
};
const FIND = { name: 'book-find', text: 'select * from entries where key = $1' };
const ALLOW_REFUND = { name: 'book-mend', text: 'update entries set mended = true where key = $1' };
const PAGE = { name: 'book-page', text: 'select * from entries where key > $1 order by key limit $2' };
const PART_REFUNDS = {
  name: 'book-parts',
  text: `select charge_key as "chargeKey", number, key, amount::float8 as amount, outcome, at::float8 as at
    from part_refunds where charge_key = $1 order by number`,
};
const ADD_PART_REFUND = {
  name: 'book-add-part',
  text: `insert into part_refunds (charge_key, number, key, amount, outcome, at) values ($1, $2, $3, $4, $5, $6)
    on conflict do nothing returning key`,
};

/** Migrates the tables of the provider's records. */
export function migrate(url: string): Promise<void> {
  return runMigrations({ url, folder: new URL('./migrations', import.meta.url), table: 'book_migrations' });
}

/**
 * Opens the simulated provider's records in a database of their own, and migrates their table.
 * @throws what the migration throws.
 */
export async function openPostgresChargeStore({
  url,
  connections = 2,
  watch,
}: Pick<PostgresPoolOptions<unknown>, 'url' | 'watch'> & { connections?: number }): Promise<ChargeStore> {
  await migrate(url);
  return new PostgresChargeStore(
    new PostgresPool({
      url,
      connections,
      settings: { synchronous_commit: 'on' },
      queryTimeoutMs: 30_000,
      idleTimeoutMs: 10_000,
      watch,
    }),
  );
}

class PostgresChargeStore implements ChargeStore {
  readonly #pool: PostgresPool;
  readonly #charges = new Batcher<NewChargeRecord, ChargeRecord | undefined>({
    send: (charges) => this.#enter(charges),
    weigh: () => 1,
    maxWeight: MAX_BATCH,
    everyMs: BATCH_EVERY_MS,
  });

  constructor(pool: PostgresPool) {
    this.#pool = pool;
  }

  /** Charges that come together share a statement and a commit. One that the server refuses fails alone. */
  async record(charge: NewChargeRecord): Promise<ChargeRecord> {
    const { key } = charge;
    const entered = await this.#charges.add(charge).catch(async (error: Error) => {
      if (!REFUSED_VALUE.test(String((error.cause as pg.DatabaseError | undefined)?.code))) throw error;
      return (await this.#enter([charge]))[0];
    });
    const entry = entered ?? (await this.find(key));
    if (!entry) throw providerErrors.error('provider-timeout', `the entry of ${key} vanished`);
    return entry;
  }

  async refund(key: string, at: number): Promise<ChargeRecord> {
    const [entry] = await this.#write(REFUND, [key, at]);
    if (!entry) throw providerErrors.error('provider-timeout', `the entry of ${key} vanished`);
    return entry;
  }

  async find(key: string): Promise<ChargeRecord | undefined> {
    return (await this.#read(FIND, [key]))[0];
  }

  async allowRefund(key: string): Promise<void> {
    await this.#write(ALLOW_REFUND, [key]);
  }

  partRefunds(chargeKey: string): Promise<PartRefundRecord[]> {
    return this.#query(PART_REFUNDS, [chargeKey], 'provider-unavailable');
  }

  async addPartRefund({ chargeKey, number, key, amount, outcome, at }: PartRefundRecord): Promise<boolean> {
    const values = [chargeKey, number, key, amount, JSON.stringify(outcome), Math.floor(at)];
    return (await this.#query(ADD_PART_REFUND, values, 'provider-timeout')).length > 0;
  }

  list(after: string, limit: number): Promise<ChargeRecord[]> {
    return this.#read(PAGE, [after, limit]);
  }

  close(): Promise<void> {
    return this.#pool.close();
  }

  /**
   * Inserts a batch of charges.
   * @returns for each charge the new record of its key, or undefined if the key already had one.
   */
  async #enter(charges: NewChargeRecord[]): Promise<(ChargeRecord | undefined)[]> {
    const json = JSON.stringify(charges.map(({ amount, ...charge }) => ({ ...charge, ...amount })));
    const entered = new Map((await this.#write(RECORD, [json])).map((entry) => [entry.key, entry]));
    return charges.map(({ key }) => entered.get(key));
  }

  async #read(statement: pg.QueryConfig, values: unknown[]): Promise<ChargeRecord[]> {
    return (await this.#query<ChargeRow>(statement, values, 'provider-unavailable')).map(toChargeRecord);
  }

  /** Runs a write. If it fails, it may still have been committed. */
  async #write(statement: pg.QueryConfig, values: unknown[]): Promise<ChargeRecord[]> {
    return (await this.#query<ChargeRow>(statement, values, 'provider-timeout')).map(toChargeRecord);
  }

  async #query<Row extends pg.QueryResultRow>(
    statement: pg.QueryConfig,
    values: unknown[],
    failure: 'provider-unavailable' | 'provider-timeout',
  ): Promise<Row[]> {
    try {
      return (await this.#pool.query<Row>({ ...statement, values })).rows;
    } catch (error) {
      throw providerErrors.error(failure, undefined, { cause: error });
    }
  }
}

function toChargeRecord(row: ChargeRow): ChargeRecord {
  const { key, status, reference, charges, refunds, mended } = row;
  return {
    key,
    orderId: row.order_id,
    amount: { amount: Number(row.amount), currency: row.currency },
    paymentMethod: row.payment_method,
    status,
    reference,
    charges,
    refunds,
    refundAllowed: mended,
    at: row.at.getTime(),
  };
}
