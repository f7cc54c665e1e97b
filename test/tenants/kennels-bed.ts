import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { runProgram } from '@tradewind/cli/program.ts';
import type { Terminal } from '@tradewind/cli/terminal.ts';
import { checkDeletions } from '@tradewind/move/check-deletions.ts';
import { openOldDatabase } from '@tradewind/move/old-database.ts';
import { Session } from '@tradewind/move/session.ts';
import { writeMoveRecord } from '@tradewind/move/tables/move-record.ts';
import { openDatabaseIssuer } from '@tradewind/running-system/one-database/issuer.ts';
import type { RunningSystem } from '@tradewind/serve/run-system.ts';
import { Bed } from '../bed/bed.ts';
import { sql, testDatabase, withClient } from '../database.ts';
import { OneDatabaseBed } from '../one-database.ts';
import { waitUntil } from '../wait-until.ts';
import kennels from './kennels.ts';

const EDITION = { system: { name: 'kennels', file: path.join(import.meta.dirname, 'kennels.ts') }, commands: [] };
const TABLES = `select schemaname || '.' || tablename as name from pg_tables where schemaname ^@ 'tradewind_'`;

/** The kennels on one database, with their command line. */
export class KennelsBed extends Bed {
  database!: OneDatabaseBed;
  running!: RunningSystem;
  env: Record<string, string> = {};

  static async open(env: Record<string, string>): Promise<KennelsBed> {
    const bed = new KennelsBed('tenants');
    bed.database = await OneDatabaseBed.open();
    bed.defer(() => bed.database.close());
    const keys: object = env['PERSONAL_KEYS_IN_DATABASE']
      ? {}
      : { PERSONAL_KEYS_URL: pathToFileURL(`${bed.folder}/keys`).href };
    bed.env = { ...env, ...keys, DATABASE_URL: bed.database.url, TOPOLOGY: 'database', TRADEWIND_OPERATOR: 'olga' };
    await bed.serve();
    return bed;
  }

  async serve(): Promise<void> {
    this.running = await this.database.serve(kennels, this.env);
  }

  async run(line: string, more: Partial<Terminal> = {}) {
    const lines: string[] = [];
    const say = (text: string) => void lines.push(text);
    const quiet = {
      screen: { write: () => undefined },
      colour: false,
      interrupted: () => new AbortController().signal,
    };
    const code = await runProgram(EDITION, line.split(' '), { env: this.env, out: say, err: say, ...quiet, ...more });
    return { code, text: lines.join('\n') };
  }

  /** Sends a request as the operator of a tenant, or of the platform. @returns its problem's code, or else its body */
  async send(tenant: string | undefined, line: string, body?: object) {
    const [method = '', target = ''] = line.split(' ');
    const token = await (await openDatabaseIssuer(this.running.database.url)).issue({ operator: 'olga', tenant });
    const headers = {
      authorization: `Bearer ${token}`,
      'idempotency-key': randomUUID(),
      'content-type': 'application/json',
    };
    const answer = JSON.parse(
      String(
        (await this.running.handler({ method, path: target, headers, body: Buffer.from(JSON.stringify(body) ?? '') }))
          .body,
      ),
    );
    return answer.code ?? answer;
  }

  /** Gives a tenant a dog whose stay has ended, and a bad one whose stay is open, with snapshots and a dead letter. Each value has `of-TENANT`. */
  async fill(tenant: string): Promise<void> {
    for (const dogId of [`dog-of-${tenant}`, `bad-of-${tenant}`]) {
      await this.send(tenant, 'POST /dogs', { dogId, owner: `owner-of-${tenant}`, chip: `chip-${dogId}` });
      await this.send(tenant, 'POST /stays', { dogId });
    }
    await this.pay(tenant);
    const envelope = {
      id: `walk-of-${tenant}`,
      type: 'walk.v1',
      correlationid: 'c',
      data: '\0',
      ...(tenant !== 'home' && { tenant }),
    };
    await this.sql(`
      insert into tradewind_kennel.snapshots select distinct stream, 1, 'other', '{}'::jsonb from tradewind_kennel.events where stream ~ '^dog-.*of-${tenant}';
      insert into tradewind_kennel.levels values ('failure:${envelope.id}', 1, 0, 0, 0, '{}');
      insert into tradewind_brokers__tasks.dead (queue, attempts, reason, task)
      select id, 1, 'lame', '${JSON.stringify({ envelope })}' from tradewind_brokers__tasks.queues where name = 'kennel.walk'`);
    const count = async (table: string) =>
      (await this.sql(`select from tradewind_${table} t where t::text ~ 'of-${tenant}'`)).length;
    const counts = () => Promise.all(['office__tables.meals', 'office__parking.records', 'kennel.timers'].map(count));
    await waitUntil(`the work of ${tenant} is done`, async () =>
      (await counts()).every((rows, at) => (at === 1 ? rows >= 3 : rows === [2, 0, 3][at])),
    );
  }

  pay(account: string) {
    return this.send(undefined, 'POST /webhooks/bank', { dogId: `dog-of-${account}`, account });
  }

  sql(statement: string) {
    return sql(this.database.url, statement);
  }

  /** Lists the rows of all tables that match a pattern, each after the name of its table. */
  dump(pattern: string): Promise<string[]> {
    return withClient(this.database.url, async (client) => {
      const all = (await client.query(TABLES)).rows.map(
        ({ name }) => `select '${name} ' || t::text as line from ${name} t`,
      );
      return (
        await client.query(`select line from (${all.join(' union all ')}) rows where line ~ $1 order by 1`, [pattern])
      ).rows.map(({ line }) => line);
    });
  }

  /** Makes the check of a move's first round. @returns that of a later round */
  async beginMove(): Promise<() => Promise<void>> {
    const { url, drop } = await testDatabase();
    const [old, target] = [await openOldDatabase(kennels, this.env), await Session.open(url, 'write')];
    this.defer(() => Promise.all([old.close(), target.close()]).then(drop));
    await writeMoveRecord(target, { source: 'kennels', move: 'first' });
    const check = () => checkDeletions(kennels, old, target);
    return check().then(() => check);
  }

  /** Copies all tables. @returns what stops the system, and puts them back */
  async backUp(): Promise<() => Promise<void>> {
    const names = (await this.sql(TABLES)).map(({ name }) => name);
    await this.sql(
      `begin isolation level repeatable read; ${names.map((name) => `create table "${name}" as table ${name};`).join('')} commit`,
    );
    return async () => {
      await this.running.stop();
      await this.sql(
        `set session_replication_role = replica; ${names.map((name) => `delete from ${name}; insert into ${name} overriding system value table "${name}";`).join('')}`,
      );
    };
  }
}
