import path from 'node:path';
import { checkDeletions } from '@tradewind/run/move/check-deletions.ts';
import { openOldDatabase } from '@tradewind/run/move/old-database.ts';
import { Session } from '@tradewind/run/move/session.ts';
import { writeMoveRecord } from '@tradewind/run/move/tables/move-record.ts';
import { testDatabase } from '../../../../test/harness/database.ts';
import { waitUntil } from '../../../../test/harness/wait-until.ts';
import kennels from './kennels.ts';
import { ServedBed, TABLES } from './served-bed.ts';

/** The kennels on one database, with their command line. */
export class KennelsBed extends ServedBed {
  checkout = { name: 'kennels', file: path.join(import.meta.dirname, 'kennels.ts') };

  static async open(env: Record<string, string>): Promise<KennelsBed> {
    const bed = new KennelsBed('tenants');
    await bed.openDatabase(env);
    await bed.serve();
    return bed;
  }

  async serve(): Promise<void> {
    this.running = await this.database.serve(kennels, this.env);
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
    const tables = await this.sql(`
      select name, string_agg(quote_ident(attname), ', ') as columns from (${TABLES}) as own
      join pg_attribute on attrelid = name::regclass and attnum > 0 and not attisdropped and attgenerated = '' group by name`);
    await this.sql(
      `begin isolation level repeatable read; ${tables.map(({ name, columns }) => `create table "${name}" as select ${columns} from ${name};`).join('')} commit`,
    );
    return async () => {
      await this.running.stop();
      await this.sql(
        `set session_replication_role = replica; ${tables.map(({ name, columns }) => `delete from ${name}; insert into ${name} (${columns}) overriding system value table "${name}";`).join('')}`,
      );
    };
  }
}
