import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import pg from 'pg';
import { tableErrors } from '../errors.ts';
import type { FirstCall, Purpose, RowWrites, TableTransaction } from '../port.ts';
import type { Orms } from './call/orms.ts';
import { SAVEPOINT, StatementRollback } from './call/statement-rollback.ts';
import { UserCall } from './call/user-call.ts';
import { toMarking } from './change-marks.ts';
import { CATALOG_WRITES, lastRowOf, toTablesError, type HeldConnection } from './held-connection.ts';
import { RowWriteCounter } from './row-writes.ts';
import {
  CLEAR_TRANSACTIONAL,
  clearLasting,
  DEALLOCATE,
  hasPreparingFunction,
  readDeferral,
  RUN_DEFERRED,
} from './session-state.ts';
import { ALL_TENANTS, TENANT } from './tenants/row-security.ts';

/** Where a service's tables are, and how the user's code reaches them. */
export interface Site<Db> {
  schema: string;
  /** The schema of our own tables beside them. */
  own: string;
  /** Is called after the commit of a transaction that has marked a change. */
  onChanged?(): void;
  /** The role to change to, if the connection's own would pass row-level security. */
  role: string | undefined;
  orms: Orms<Db>;
  /** With tenants, protects the objects that a call has made, such as a partition. */
  protect: ((connection: Connection) => Promise<void>) | undefined;
}

/**
 * Only this many calls of a transaction that writes may go on after a failed statement, since many savepoints in one
 * transaction slow the whole server down. A projection halves a batch that fails, so each of its events gets that chance.
 */
const CALLS_WITH_ROLLBACK = 8;

/** A transaction in which the user's statements and ours take turns. Neither finds a trace of the call before it. */
export class PostgresTransaction<Db> implements TableTransaction<Db> {
  /** The connection for our own statements. They reach all tenants, and must name their schemas. */
  readonly connection: Connection;
  readonly #held: HeldConnection;
  readonly #site: Site<Db>;
  readonly #purpose: Purpose;
  readonly #rollback: StatementRollback;
  /** The tenant that the settings are for; undefined while they are ours. Data without a tenant has the empty text. */
  #entered: string | undefined;
  #calls = 0;
  /** Undefined if nothing depends on the objects that a call makes. */
  #catalogWrites: unknown;
  /** The statement that defers constraints again. It is read once a second call needs it. */
  #deferral: string | undefined;
  /** Whether each call may prepare a statement by a function. Only a long batch asks the database. */
  #functionsMayPrepare = true;
  /** Whether the last call has ended without the search for prepared statements. The commit makes up for that. */
  #owesDeallocation = false;
  /** The statement that marks a change. It is sent with the commit, so no process can stand still while it holds the mark's lock. */
  #marking = '';
  #counter: RowWriteCounter | undefined;
  #lastWrites: RowWrites = { inserted: 0, changed: 0 };

  /** @param held has begun with the statements of `toFirstEntry`. */
  constructor(held: HeldConnection, site: Site<Db>, purpose: Purpose, first: FirstCall | undefined) {
    this.#held = held;
    this.#site = site;
    this.#purpose = purpose;
    this.#rollback = new StatementRollback(held, first !== undefined);
    this.#entered = first && (first.tenant ?? '');
    this.#catalogWrites = held.beginning.catalogWrites;
    this.connection = {
      query: async <Row extends pg.QueryResultRow>(statement: string | pg.QueryConfig) => {
        if (this.#entered !== undefined) await held.query(this.#toEntry(undefined));
        return held.query<Row>(statement);
      },
    };
  }

  async runFor<Result>(
    tenant: string | undefined,
    work: (db: Db) => Result | PromiseLike<Result>,
    through = (connection: Connection) => connection,
  ): Promise<Result> {
    this.#calls += 1;
    const rollback = this.#purpose === 'read' || this.#calls <= CALLS_WITH_ROLLBACK ? this.#rollback : undefined;
    const hasEntered = this.#calls === 1 && this.#entered === (tenant ?? '');
    if (!hasEntered) await this.#enter(tenant ?? '', rollback).catch(rethrow);
    const call = new UserCall(through(this.#held), {
      rollback,
      decidesConflicts: this.#purpose === 'step',
      afterSetting: () => this.#keepRole(),
    });
    const result = await call.finish(this.#site.orms.lend(call, work));
    // A transaction that reads serves one request, and its rollback clears the session.
    if (this.#purpose !== 'read') await this.#leave(call).catch(rethrow);
    return result;
  }

  async countWrites(tables: readonly string[]): Promise<() => RowWrites> {
    this.#counter = await RowWriteCounter.open(this.connection, this.#site.schema, tables).catch(rethrow);
    return () => this.#lastWrites;
  }

  markChanged(slot: number | undefined): void {
    this.#marking = `${toMarking(this.#site.own, slot)}; `;
  }

  async commit(): Promise<void> {
    if (this.#owesDeallocation) await this.#held.query(DEALLOCATE).catch(rethrow);
    if (this.#purpose === 'read') await this.#rollBack().catch(rethrow);
    else if (!(await this.#held.end(`${this.#marking}commit`).catch(rethrow)))
      throw tableErrors.error('tables-unavailable', 'the transaction was rolled back');
    if (this.#marking) this.#site.onChanged?.();
  }

  async end(): Promise<void> {
    // If the rollback fails, the pool closes the connection, which has the same effect.
    await this.#rollBack().catch(() => undefined);
  }

  /** A pooler keeps the statements of one message on one connection of the server, also those after the rollback. */
  #rollBack(): Promise<unknown> {
    return this.#held.end(this.#calls > 0 ? `rollback; ${DEALLOCATE}; ${clearLasting()}` : 'rollback');
  }

  async #enter(tenant: string, rollback: StatementRollback | undefined): Promise<void> {
    if (this.#calls === 2 && this.#purpose !== 'read') {
      this.#deferral = await readDeferral(this.connection);
      if (this.#deferral) await this.#held.query(this.#deferral);
    }
    if (this.#calls === CALLS_WITH_ROLLBACK) this.#functionsMayPrepare = await hasPreparingFunction(this.connection);
    if (rollback || tenant !== this.#entered)
      await this.#held.query(`${this.#toEntry(tenant)}; ${rollback?.toRenewal() ?? ''}`);
  }

  /** Ends a call. In a long batch, it enters the same tenant again, which saves the next call a round trip. */
  async #leave({ hasNamedPrepare }: UserCall): Promise<void> {
    this.#owesDeallocation = !this.#functionsMayPrepare && !hasNamedPrepare;
    const statements = [
      this.#rollback.toRelease(),
      RUN_DEFERRED,
      CLEAR_TRANSACTIONAL,
      this.#owesDeallocation ? '' : DEALLOCATE,
      clearLasting(),
      this.#held.settings,
      this.#deferral,
      this.#calls < CALLS_WITH_ROLLBACK ? this.#toReturn() : this.#toEntry(this.#entered),
    ];
    if (this.#catalogWrites === undefined) return void (await this.#held.query(statements.join('; ')));
    statements.push(`select ${CATALOG_WRITES}${this.#counter ? `, ${this.#counter.columns}` : ''}`);
    const counts = lastRowOf(await this.#held.query(statements.join('; ')));
    if (this.#counter) this.#lastWrites = this.#counter.take(counts);
    if (counts.catalogWrites === this.#catalogWrites) return;
    this.#catalogWrites = counts.catalogWrites;
    // The call may have made a partition, whose rows are not counted.
    this.#lastWrites = { ...this.#lastWrites, inserted: this.#lastWrites.inserted + 1 };
    await this.#site.protect?.(this.connection);
  }

  /** Returns the statements that give the transaction to a tenant, or back to us. The caller must send them. */
  #toEntry(tenant: string | undefined): string {
    this.#entered = tenant;
    return toEntry(this.#site, tenant);
  }

  /** Gives the transaction back to us, once the role and the search path are reset. The caller must send the statements. */
  #toReturn(): string {
    this.#entered = undefined;
    return FOR_ALL_TENANTS;
  }

  /** After `reset role`, the user's code would have the role that passes row-level security. */
  async #keepRole(): Promise<void> {
    const { role } = this.#site;
    if (!role) return;
    await this.#held.query(
      `select set_config('role', '${role}', true) from pg_roles where rolname = current_user and (rolsuper or rolbypassrls)`,
    );
  }
}

const FOR_ALL_TENANTS = `set local ${TENANT} to ''; set local ${ALL_TENANTS} to 'on'`;

function toEntry<Db>({ role, schema }: Site<Db>, tenant: string | undefined): string {
  if (tenant === undefined) return `set local role to default; set local search_path to default; ${FOR_ALL_TENANTS}`;
  const settings = [
    `role to ${role ?? 'default'}`,
    `search_path to "${schema}", public`,
    `${TENANT} to ${pg.escapeLiteral(tenant)}`,
    `${ALL_TENANTS} to 'off'`,
  ];
  return settings.map((each) => `set local ${each}`).join('; ');
}

/** Returns the statements that give a new transaction to its first call, or to us. */
export function toFirstEntry<Db>(site: Site<Db>, first: FirstCall | undefined): string {
  return first ? `${toEntry(site, first.tenant ?? '')}; ${SAVEPOINT}` : `set local ${ALL_TENANTS} to 'on'`;
}

export function rethrow(error: unknown): never {
  throw toTablesError(error);
}
