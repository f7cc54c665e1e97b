import { randomUUID } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { expect } from '@jest/globals';
import type { TokenSubject } from '@tradewind/chassis/jose/issuer.ts';
import { openDatabaseIssuer } from '@tradewind/run/running-system/one-database/issuer.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import { sql } from '../../../../test/harness/database.ts';
import { OneDatabaseBed } from '../../../../test/harness/one-database.ts';
import { waitUntil } from '../../../../test/harness/wait-until.ts';
import { bookshop, type Variant } from './bookshop.ts';

export const SCHEMA = 'tradewind_books__tables';

/** Runs releases of the bookshop on one database. Requests go to its processes in turn. */
export class ShopBed {
  readonly bed: OneDatabaseBed;
  readonly processes: RunningSystem[] = [];
  #issuer: ReturnType<typeof openDatabaseIssuer> | undefined;
  #declared = bookshop().declared;
  #turn = 0;

  private constructor(bed: OneDatabaseBed) {
    this.bed = bed;
  }

  static async open(...variants: Variant[]): Promise<ShopBed> {
    const shop = new ShopBed(await OneDatabaseBed.open());
    for (const each of variants) await shop.serve(each);
    await shop.untilBuilt();
    return shop;
  }

  async serve(variant: Variant = {}): Promise<void> {
    this.#declared = bookshop(variant).declared;
    this.processes.push(
      await this.bed.serve(this.#declared, { PERSONAL_KEYS_IN_DATABASE: 'true', VIEW_PATIENCE_MS: '8000' }),
    );
  }

  /** Sends a request such as `GET /accounts`. The body of its answer is a text unless it is JSON. */
  async send(line: string, body?: object, as: TokenSubject = { operator: 'olga', tenant: 'north' }) {
    const answer = await this.begin(line, body, as);
    const whole = String(answer.body) + (answer.rest ? await text(answer.rest) : '');
    return { ...answer, body: answer.headers['content-type']?.includes('json') ? JSON.parse(whole) : whole };
  }

  /** Works like `send`, but leaves a streamed answer unread. */
  async begin(line: string, body?: object, as: TokenSubject = { operator: 'olga', tenant: 'north' }) {
    const [method = '', path = ''] = line.split(' ');
    const { handler, database } = this.processes[(this.#turn += 1) % this.processes.length]!;
    const token = await (await (this.#issuer ??= openDatabaseIssuer(database.url))).issue(as);
    const headers = {
      authorization: `Bearer ${token}`,
      'idempotency-key': randomUUID(),
      'content-type': 'application/json',
      prefer: 'wait=20',
    };
    return handler({ method, path, headers, body: Buffer.from(JSON.stringify(body) ?? '') });
  }

  administer(line: string, body?: object) {
    return this.send(line, body, { operator: 'olga' });
  }

  untilBuilt(): Promise<void> {
    return waitUntil('the projection is built', async () => (await this.send('GET /accounts')).status === 200, {
      withinMs: 20_000,
    });
  }

  /** Runs a statement as the superuser, who sees all tenants. `TABLES` stands for their schema. */
  sql(statement: string) {
    return sql(this.bed.url, statement.replaceAll('TABLES', SCHEMA));
  }

  checkLedger() {
    return this.bed.checkLedger(this.#declared);
  }

  async expectLedgerToHold(): Promise<void> {
    expect(await this.checkLedger()).toMatchObject({ holds: true, inFlight: 0, parkedRecords: [] });
  }
}
