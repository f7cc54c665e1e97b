import { randomUUID } from 'node:crypto';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { openLedger } from '@tradewind/run/running-system/ledger.ts';
import { openDatabaseIssuer } from '@tradewind/run/running-system/one-database/issuer.ts';
import { openOneDatabase, type OneDatabase } from '@tradewind/run/running-system/one-database/open.ts';
import { runSystem, type RunningSystem } from '@tradewind/run/serve/run-system.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { testDatabase } from './database.ts';

type Env = Record<string, string>;

/** One new database, on which a test runs systems as `tradewind serve` does, but in its own process. */
export class OneDatabaseBed {
  readonly url: string;
  /** The messages that the processes have logged with fields. */
  readonly logged: string[] = [];
  readonly #closing: (() => Promise<void>)[];
  #token: Promise<string> | undefined;

  private constructor({ url, drop }: Awaited<ReturnType<typeof testDatabase>>) {
    this.url = url;
    this.#closing = [drop];
  }

  static async open(): Promise<OneDatabaseBed> {
    return new OneDatabaseBed(await testDatabase());
  }

  /** Uses a database on a server that the test runs itself. */
  static at(url: string): OneDatabaseBed {
    return new OneDatabaseBed({ url, drop: async () => undefined });
  }

  async serve(system: System, env: Env = {}): Promise<RunningSystem> {
    const logger = systemLogger({
      level: 'warn',
      file: '/dev/null',
      observe: ({ message }) => this.logged.push(message),
    });
    const running = await runSystem({ system, env: { DATABASE_URL: this.url, ...env }, logger });
    this.#closing.push(running.stop);
    return running;
  }

  /** Connects as a command does. */
  async connect(system: System): Promise<OneDatabase> {
    const database = await openOneDatabase(system, { DATABASE_URL: this.url });
    this.#closing.push(database.close);
    return database;
  }

  /** Sends a request such as `POST /loans` to one process, as an operator. */
  async request({ handler, database }: RunningSystem, line: string, body?: unknown, key: string = randomUUID()) {
    const [method = '', path = ''] = line.split(' ');
    this.#token ??= openDatabaseIssuer(database.url).then((issuer) => issuer.issue({ operator: 'olga' }));
    const write = method === 'POST' && { 'idempotency-key': key, 'content-type': 'application/json' };
    const headers = { authorization: `Bearer ${await this.#token}`, ...write };
    const answer = await handler({ method, path, headers, body: Buffer.from(JSON.stringify(body) ?? '') });
    return { ...answer, body: JSON.parse(String(answer.body)) as Record<string, unknown> };
  }

  /** Makes the next request get a new token, through the database connection of its own process. */
  forgetToken(): void {
    this.#token = undefined;
  }

  /** Checks the ledger once nothing is in flight any more. */
  async checkLedger(system: System): Promise<CheckResult> {
    const ledger = await openLedger(system, (await this.connect(system)).reach);
    return waitUntilSettled(() => ledger.check(), { clock, waitMs: 30_000 }).finally(() => ledger.close());
  }

  async close(): Promise<void> {
    for (const close of this.#closing.splice(0).reverse()) await close();
  }
}
