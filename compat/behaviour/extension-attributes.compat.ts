import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { today, versionOf } from '../../test/bed/versions.ts';
import { sql } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { Shop } from './clients/shop.ts';
import { GROUPS, listDeadLetters, publishPoison, waitForParked, type DeadLetter } from './harness/poison.ts';
import { say } from './harness/progress.ts';
import { startVersion, type RunningVersion } from './harness/running-version.ts';
import { testedAlone } from './harness/scope.ts';

const EXTENSION = { region: 'north' };

/**
 * SQL that imitates a later release, by adding an extension attribute to each event and command that `orders` stores.
 */
const EXTEND_MESSAGES = `
  create function extend() returns trigger language plpgsql as $$
  begin
    new.envelope := new.envelope::jsonb || '${JSON.stringify(EXTENSION)}';
    return new;
  end $$;
  create trigger extend before insert on events for each row execute function extend();
  create trigger extend before insert on outbox_tasks for each row execute function extend();`;

/** SQL that copies each task, since a queue deletes what was handled. */
const COPY_TASKS = `
  create table public.queued (envelope json);
  create function public.copy_task() returns trigger language plpgsql as $$
  begin
    insert into public.queued values (new.task -> 'envelope');
    return new;
  end $$;
  create trigger copy_task after insert on tasks.messages for each row execute function public.copy_task();`;

const isExtended = (envelope: Envelope) => 'region' in envelope;
const namesOf = (envelopes: Envelope[], part: 'type' | 'source') =>
  [...new Set(envelopes.map((envelope) => envelope[part]))].sort();

const versions = [...(await Promise.all(testedAlone.map(versionOf))), today];

describe.each(versions)('messages with an attribute that $name does not know', (version) => {
  let running: RunningVersion;
  let shop: Shop;

  beforeAll(async () => {
    say(`Messages with a further attribute go to ${version.name}`);
    // From 0.4.0 on, the commands of one process pass through memory, where no trigger can extend them.
    const storesCommands = ['0.1.0', '0.2.0', '0.3.0'].includes(version.name);
    running = await startVersion(version, storesCommands ? {} : { settings: { REPLICAS: '2' } });
    shop = await Shop.create(running);
  });
  afterAll(() => running.stop());

  test('are handled, and what follows from them does not inherit the attribute', async () => {
    await sql(running.databaseUrl('orders'), EXTEND_MESSAGES);
    await sql(running.databaseUrl('brokers'), COPY_TASKS);
    const { orderId } = (await shop.place()).body;
    expect(await shop.waitForSaga(orderId)).toMatchObject({ status: 'confirmed' });
    await shop.customer.poll<{ items: object[] }>('/notifications', ({ items }) => items.length === 1);

    const { out } = await running.tradewind('events', 'tail', '--order', orderId, '--lines', '100', '--json');
    const events = out.split('\n').map((line) => JSON.parse(line) as Envelope);
    expect(namesOf(events.filter(isExtended), 'source')).toEqual(['/tradewind/orders']);
    const plain = events.filter((event) => !isExtended(event));
    expect(namesOf(plain, 'source')).toEqual(['/tradewind/customers', '/tradewind/inventory', '/tradewind/payments']);
    const queued = await sql<{ envelope: Envelope }>(running.databaseUrl('brokers'), 'select * from public.queued');
    expect(namesOf(queued.map(({ envelope }) => envelope).filter(isExtended), 'type')).toEqual([
      'tradewind.credit.reserve.v1',
      'tradewind.credit.use.v1',
      'tradewind.notification.send.v1',
      'tradewind.payment.take.v1',
      'tradewind.stock.reserve.v1',
      'tradewind.stock.sell.v1',
    ]);
    expect(await shop.json('ledger', 'check', '--wait', '120s')).toMatchObject({ holds: true, inFlight: 0 });
  });

  test('keep the attribute when they are parked or dead for another reason', async () => {
    await publishPoison(running, 'poisoned', EXTENSION);
    for (const group of GROUPS) {
      const [record, ...others] = await waitForParked(shop, group, ({ length }) => length > 0);
      expect(others).toEqual([]);
      expect((await shop.operator.get(`/parked/${group}/${record?.id}`)).body).toMatchObject({
        code: 'message-from-the-future',
        envelope: EXTENSION,
      });
    }
    let letters: DeadLetter[] = [];
    await waitUntil('a dead letter', async () => (letters = await listDeadLetters(shop)).length > 0);
    expect(letters).toMatchObject([{ reason: expect.stringContaining('from-the-future'), envelope: EXTENSION }]);
    const { out } = await running.tradewind('ledger', 'check', '--json');
    expect(JSON.parse(out)).toMatchObject({ holds: true });
  });
});
