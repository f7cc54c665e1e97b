import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { SECRET_HEADER } from '@tradewind/console/secret-header.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import { openDatabaseIssuer } from '@tradewind/run/running-system/one-database/issuer.ts';
import { prepareConsole } from '@tradewind/run/serve/console.ts';
import { ServedBed } from '../../packages/core/tenants/conformance/served-bed.ts';
import { Client } from '../bed/client.ts';
import { waitUntil } from '../harness/wait-until.ts';
import lodge from './lodge.ts';
import { readStatistics } from './statistics.ts';

/** The stays that commands name. Their tenant has the same data at each size. */
const NAMED = ['ada', 'bob', 'open-a', 'stuck-a', 'stuck-b', 'stuck-c', 'bad-a', 'bad-b'];

/** The console is bundled once, since the end of one build would end the bundler of another. */
const pages = await prepareConsole(lodge);

/** The lodge on one database, with its command line and its console. */
export class LodgeBed extends ServedBed {
  checkout = { name: 'lodge', file: path.join(import.meta.dirname, 'lodge.ts') };
  token = '';

  async open(): Promise<void> {
    await this.openDatabase({ PERSONAL_KEYS_IN_DATABASE: 'true', RATE_PER_SECOND: '100000', RATE_BURST: '100000' });
    // On tables this small, the planner would pass over an index that it takes on large ones.
    await this.sql(`alter database ${new URL(this.database.url).pathname.slice(1)} set enable_seqscan = off`);
    await this.start();
    this.token = await this.#issue();
    writeFileSync(`${this.folder}/old.mjs`, `export { default } from ${JSON.stringify(this.checkout.file)};`);
    writeFileSync(`${this.folder}/stays.csv`, 'guestId,name,card\ncy,Cy,card-cy\n');
  }

  async addNamed(): Promise<void> {
    await this.#post('north', '/stays', NAMED);
    await this.sql(`
      insert into tradewind_brokers__tasks.dead (queue, attempts, reason, task)
      select id, 1, 'lame', json_build_object('envelope', json_build_object('id', 'letter-' || n, 'type', 'charge.v1', 'correlationid', 'north/ada'))
      from tradewind_brokers__tasks.queues, generate_series(1, 2) n where name = 'desk.charge'`);
    await this.settle();
  }

  async start(): Promise<void> {
    this.running = await this.database.serve(lodge, this.env);
    await this.listen({ mounts: pages.mountOn(this.running, () => this.origin) });
  }

  get origin(): string {
    return this.env['GATEWAY_URL']!;
  }

  /** Gives another tenant so many ended and open stays, and stops the process. */
  async fill(size: { ended: number; open: number }): Promise<void> {
    const idsOf = (kind: string, length: number) => Array.from({ length }, (_, at) => `${kind}-${at}`);
    // Each store gets more events than the largest sample that is taken of one.
    for (const target of ['/notes', '/files']) await this.#post('south', target, idsOf('bulk', 32));
    await this.#post('south', '/stays', [...idsOf('ended', size.ended), ...idsOf('open', size.open)]);
    // Parked records and dead letters hold retention back, so they come last.
    await this.addNamed();
    await this.running.stop();
    // A start compares the events of the last seconds with the log. This one leaves none for the start that is counted.
    await (await this.database.serve(lodge, this.env)).stop();
    // An index keeps the entries of dead rows, which would count for their first reader.
    await this.sql('vacuum (analyze, index_cleanup on)');
  }

  /** Waits until no command waits, and every consumer has read the log. */
  async settle(): Promise<void> {
    const groups = lodge.services.flatMap(({ needs }) => needs.groups);
    await waitUntil('the lodge is at rest', async () => {
      const { log } = this.running.current()?.brokers ?? {};
      if (!log || (await this.sql('select from tradewind_brokers__tasks.messages limit 1')).length > 0) return false;
      return (await Promise.all(groups.map(({ name, topics }) => totalLag(log, name, topics)))).every(
        (lag) => lag === 0,
      );
    });
  }

  /** Sends a request as the console does. */
  async get(target: string): Promise<void> {
    const headers = { authorization: `Bearer ${this.token}`, [SECRET_HEADER]: this.token };
    const response = await fetch(this.origin + target, { headers });
    assert.ok(response.ok, `${target}: ${await response.text()}`);
  }

  statistics() {
    return readStatistics(this.database.url);
  }

  async #post(tenant: string, target: string, ids: string[]): Promise<void> {
    const client = new Client({ origin: () => this.origin, token: await this.#issue(tenant) });
    const toBody = (guestId: string) => ({
      guestId,
      ...(target === '/stays' && { name: 'Somebody', card: `card-${guestId}` }),
    });
    await mapInBatches(ids, 20, (id) => client.call(target, toBody(id))).finally(() => client.close());
  }

  async #issue(tenant?: string): Promise<string> {
    return (await openDatabaseIssuer(this.running.database.url)).issue({ operator: 'olga', tenant });
  }
}
