import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import type { RunningServices } from '@tradewind/run/running-system/platform.ts';
import { startInOneProcess } from '@tradewind/run/start/one-process.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { testDatabase } from './database.ts';

interface RequestOptions {
  key?: string | undefined;
  customer?: string | undefined;
  /** A token of another issuer. */
  token?: string;
}

/** Runs one release of a system after another in this process, on databases that stay. */
export class SystemOnPostgres {
  /** The URL of each database. A start creates those that are missing, on the tests' server. */
  readonly databases: Record<string, string>;
  readonly #folder = mkdtempSync(path.join(tmpdir(), 'tradewind-system-'));
  readonly #created: { drop(): Promise<void> }[] = [];
  #running: RunningServices | undefined;
  #logStart = 0;

  constructor(databases: Record<string, string> = {}) {
    this.databases = databases;
  }

  /** Stops the release that runs, and starts this one. */
  async start(system: System, env: Record<string, string> = {}): Promise<void> {
    await this.stop();
    for (const name of embeddedDatabasesOf(system)) this.databases[name] ??= await this.createDatabase();
    this.#logStart = this.#readLog().length;
    this.#running = await startInOneProcess({ system, env, port: 0, folder: this.#folder, databases: this.databases });
  }

  async createDatabase(): Promise<string> {
    const database = await testDatabase();
    this.#created.push(database);
    return database.url;
  }

  async stop(): Promise<void> {
    await this.#running?.stop();
    this.#running = undefined;
  }

  /** Stops, and deletes all that was created. */
  async close(): Promise<void> {
    await this.stop();
    await Promise.all(this.#created.map((each) => each.drop()));
    rmSync(this.#folder, { recursive: true });
  }

  /** The messages of the warnings and errors since the last start. */
  get logged(): string[] {
    const lines = this.#readLog().slice(this.#logStart).split('\n').filter(Boolean);
    return lines.map((line) => (JSON.parse(line) as { msg: string }).msg);
  }

  /** Sends a request such as `POST /loans` through the gateway, as an operator unless it names a customer. */
  async request(line: string, body?: unknown, { key = randomUUID(), customer, token: given }: RequestOptions = {}) {
    const [method = '', target = ''] = line.split(' ');
    const { origin, token } = this.#running!;
    const answer = await fetch(`${origin}${target}`, {
      method,
      headers: {
        authorization: `Bearer ${given ?? (await token(customer ? { customer } : { operator: 'olga' }))}`,
        ...(method === 'POST' && { 'idempotency-key': key, 'content-type': 'application/json' }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    return { status: answer.status, body: (await answer.json()) as Record<string, unknown> };
  }

  async readMetrics(): Promise<string> {
    return (await fetch(`${this.#running!.origin}/metrics`)).text();
  }

  /** Checks the ledger once nothing is in flight any more. */
  checkLedger(): Promise<CheckResult> {
    return waitUntilSettled(() => this.#running!.checkLedger(), { clock, waitMs: 30_000 });
  }

  #readLog(): string {
    return readFileSync(path.join(this.#folder, 'platform.log'), { encoding: 'utf8', flag: 'a+' });
  }
}
