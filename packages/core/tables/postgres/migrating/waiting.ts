import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import { tableErrors } from '../../errors.ts';

const POLL_MS = 100;
/** Between two attempts, traffic passes for at least the first time. The second applies while the same blockers stay. */
const PAUSE_MS = { least: 2_000, most: 15_000 };

/** Describes a session `a`. Its statement is left out, since that may have personal data. */
const WHO = `concat('the process ', a.pid, ' of PostgreSQL (', concat_ws(', ', 'role ' || a.usename,
  'application ' || nullif(a.application_name, ''), 'at ' || host(a.client_addr), nullif(a.backend_type, 'client backend'),
  'in a transaction since ' || to_char(a.xact_start, 'HH24:MI:SS "UTC"')), ')')`;

const BLOCKERS = `
  select concat(${WHO}, ', which holds ' || wanted.relation::regclass) as who,
    (select min(virtualtransaction) from pg_locks where pid = a.pid) as transaction
  from pg_locks wanted, pg_stat_activity a
  where wanted.pid = $1 and not wanted.granted and a.pid = any(pg_blocking_pids($1)) order by a.xact_start limit 3`;

const HOLDER = `
  select ${WHO} as who from pg_locks l join pg_stat_activity a using (pid)
  where locktype = 'advisory' and granted and datname = current_database() and (classid::int8 << 32 | objid::int8) = hashtextextended($1, 0)`;

interface Waiter {
  client: Connection;
  url: string;
  signal: AbortSignal | undefined;
  /** Is told again and again for whom the session waits. */
  onWait(whom: string): void;
}

/** The waits of a migrating session. Each throws CodedError `tables-unavailable` once the process is to stop. */
export class Waiting {
  readonly #waiter: Waiter;
  /** The transactions that the session was last seen to wait for. */
  #blockers: string[] = [];

  constructor(waiter: Waiter) {
    this.#waiter = waiter;
  }

  /** Takes an advisory lock. A statement that waited for it would deadlock with the holder's `create index concurrently`. */
  async lock(name: string): Promise<() => Promise<unknown>> {
    const ask = (text: string) => this.#waiter.client.query({ text, values: [name] });
    for (let polls = 1; !(await ask('select where pg_try_advisory_lock(hashtextextended($1, 0))')).rowCount; polls++) {
      if (polls === 50) for (const { who } of (await ask(HOLDER)).rows) this.#waiter.onWait(`${who}, which migrates`);
      await this.#sleep(POLL_MS);
    }
    return () => ask('select pg_advisory_unlock(hashtextextended($1, 0))');
  }

  /** Runs `work`. If that takes a while, a second connection looks for whom the session waits. */
  async watch(work: () => Promise<void>): Promise<void> {
    const { rows } = await this.#waiter.client.query<{ pid: number }>('select pg_backend_pid() as pid');
    const ended = new AbortController();
    // A migration does not fail because the server has no connection left for its watcher.
    const watching = this.#observe(rows[0]?.pid, ended.signal).catch(() => undefined);
    await work().finally(() => (ended.abort(), watching));
  }

  /** Lets traffic pass, until the transactions that were in the way have ended. */
  async pause(): Promise<void> {
    const blockers = this.#blockers.splice(0);
    if (blockers.length === 0) this.#waiter.onWait('a lock');
    const stillOpen = { text: 'select from pg_locks where virtualtransaction = any($1) limit 1', values: [blockers] };
    for (let waitedMs = 0; waitedMs < PAUSE_MS.most; waitedMs += PAUSE_MS.least) {
      await this.#sleep(PAUSE_MS.least);
      if (!(await this.#waiter.client.query(stillOpen)).rowCount) return;
    }
  }

  async #observe(pid: number | undefined, signal: AbortSignal): Promise<void> {
    await sleep(2 * POLL_MS, undefined, { signal });
    const observer = new StandardClient({ url: this.#waiter.url, queryTimeoutMs: 5_000 });
    try {
      await observer.openSession();
      for (;;) {
        const { rows } = await observer.query<{ who: string; transaction: string }>(BLOCKERS, [pid]);
        // A transaction that is seen only once is ordinary traffic.
        const lasting = rows.filter(({ transaction }) => this.#blockers.includes(transaction));
        if (lasting.length > 0) this.#waiter.onWait(lasting.map(({ who }) => who).join(', and for '));
        if (rows.length > 0) this.#blockers = rows.map(({ transaction }) => transaction);
        await sleep(POLL_MS, undefined, { signal });
      }
    } finally {
      await observer.end();
    }
  }

  async #sleep(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.#waiter.signal }).catch(() => {
      throw tableErrors.error('tables-unavailable', 'the process was stopped while a migration waited for a lock');
    });
  }
}
