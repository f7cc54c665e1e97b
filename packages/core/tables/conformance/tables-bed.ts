import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { testDatabase } from '../../../../test/harness/database.ts';
import type { TablesDefinition } from '../definition.ts';
import type { Purpose, TableStore } from '../port.ts';
import { openTables } from '../postgres/store.ts';

export const NOTES = 'create table notes (tenant text, id int, primary key (tenant, id))';
export type Role = 'owner' | 'superuser';
export const ROLES: Role[] = ['owner', 'superuser'];

/** A new database, on which releases of one service's tables start. */
export class TablesBed {
  url: string;
  readonly admin: pg.Client;
  /** What was logged since the last start began. */
  warnings: string[] = [];
  /** The tables of the last release that has started. */
  store!: TableStore<pg.Pool>;
  readonly closing: (() => unknown)[] = [];

  private constructor(url: string) {
    this.url = url;
    this.admin = new pg.Client(url);
  }

  static async with<Result>(role: Role, work: (bed: TablesBed) => Promise<Result>): Promise<Result> {
    const bed = await TablesBed.open();
    if (role === 'owner') await bed.becomeRole('nobypassrls', true);
    return work(bed).finally(() => bed.close());
  }

  static async open(): Promise<TablesBed> {
    const database = await testDatabase();
    const bed = new TablesBed(database.url);
    await bed.admin.connect();
    bed.closing.push(database.drop, () => bed.admin.end());
    return bed;
  }

  /** Connects as a new role from now on. */
  async becomeRole(attribute: string, ownsDatabase: boolean): Promise<void> {
    const [username, { database }] = [`role_${randomUUID().slice(0, 8)}`, this.admin];
    await this.sql(`create role ${username} login ${attribute}; grant create on database ${database} to ${username}`);
    if (ownsDatabase) await this.sql(`alter database ${database} owner to ${username}`);
    this.url = Object.assign(new URL(this.url), { username }).href;
  }

  async start(definition: TablesDefinition<pg.Pool>, place: Partial<Parameters<typeof openTables>[1]> = {}) {
    this.warnings = [];
    const logger = { warn: (_: unknown, text?: string) => void this.warnings.push(String(text)) };
    const store = await openTables(definition, { url: this.url, tenants: true, logger, ...place });
    this.closing.push(store.close);
    return (this.store = store);
  }

  run<Result>(tenant: string | undefined, work: (db: pg.Pool) => Promise<Result>, purpose: Purpose = 'step') {
    return this.store.transact(
      purpose,
      (transaction) => transaction.runFor(tenant, work),
      purpose === 'write' ? undefined : { tenant },
    );
  }

  async ask(tenant: string | undefined, text: string, ...values: unknown[]) {
    return (await this.run(tenant, (db) => db.query(text, values))).rows;
  }

  /** Runs statements as a superuser, and returns the rows of the last. */
  async sql(text: string) {
    return [await this.admin.query(text)].flat().at(-1)!.rows;
  }

  async close(): Promise<void> {
    for (const close of this.closing.splice(0).reverse()) await close();
  }
}
