import { afterEach, expect, test } from '@jest/globals';
import { aggregate, contract, id, personal, post, saga, service, view, worker, z } from 'tradewind';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';

const of = { subject: 'guestId' };
const who = z.object({ guestId: id });
const guest = who.extend({ name: personal(z.string(), of), phone: personal(z.int(), { ...of, erased: 0 }) });
const guests = contract('guests', {
  commands: { Register: guest, Visit: who, Leave: who, Text: who },
  events: { Registered: guest, Visited: who, Texted: who },
});
const ada = { guestId: 'ada', name: 'Åda "Q" O\'Quinn', phone: 4915512345678 };

const quotes: Record<string, (values: typeof ada) => string> = {
  'as it is': ({ name }) => name,
  'in capitals': ({ name }) => name.toUpperCase(),
  'as JSON': ({ name }) => JSON.stringify(name),
  'in a path': ({ name }) => encodeURIComponent(name),
  'in a query': ({ name }) => new URLSearchParams({ name }).toString(),
  'as a number': ({ phone }) => `+${phone}`,
};

let bed: SystemTestBed;
afterEach(() => bed.stop());

test.each(Object.entries(quotes))('no reason and no log line quotes a personal value %s', async (_, quote) => {
  const fail = (place: string, values: unknown): undefined => {
    throw new Error(`${place} failed for ${quote(values as typeof ada)}.`);
  };
  const one = aggregate(guests, 'guest', {
    id: 'guestId',
    initial: {},
    decide: { Register: guests.Registered, Visit: guests.Visited, Leave: (_, state) => fail('state', state) },
    evolve: { Registered: (_, data) => data },
  });
  const on = { Registered: (_: unknown, data: typeof ada) => data, Visited: (row: unknown) => fail('row', row) };
  const list = view('list', { from: [guests], row: guest, key: 'guestId', on });
  // Neither the command nor the event has a personal field.
  const text = worker(guests.Text, {
    uses: [one],
    retries: { attempts: 1 },
    run: async ({ guestId }, { use }) =>
      fail('worker', (await use(one).load(guestId)).state) ?? guests.Texted({ guestId }),
  });
  const texting = saga(guests, 'texting', { input: who, id: 'guestId' }).step(guests.Text, {
    done: guests.Texted,
    mayStay: true,
  });
  const commands = [guests.Register, guests.Visit, guests.Leave].map((each) => post(`/${each.type}`, each));
  const declared = service(guests, [one, list, text, post('/Text', texting), ...commands]);
  bed = new SystemTestBed();
  const first = await bed.start(declared);
  await bed.request(first, 'POST /Register', { body: ada });
  await bed.clock.sleep(2_000);
  await first.stop();

  const second = await bed.start(declared);
  for (const path of ['Visit', 'Leave', 'Text'])
    await bed.request(second, `POST /${path}`, { body: { guestId: 'ada' } });
  await bed.clock.sleep(60_000);
  const parked = JSON.stringify((await bed.request(second, 'GET /parked/guests.view.list.v1')).body);
  const dead = JSON.stringify(await second.ports.tasks!.deadLetters(guests.Text.queue, 10));
  const kept = JSON.stringify([...bed.memory.of('guests').store.levels.values()]) + (await second.metrics.metrics());
  expect(kept.match(/worker failed for \S*\[hidden]/g)).toHaveLength(2);
  expect(`${parked} ${dead} ${kept} ${bed.logged.join()}`).not.toMatch(/quinn|4915512345678/i);
  expect([
    parked.match(/row failed for \S*\[hidden]/)?.length,
    dead.match(/worker failed for \S*\[hidden]/)?.length,
  ]).toEqual([1, 1]);
  expect(new Set(bed.logged.join().match(/(state|row|worker)(?= failed for)/g))).toEqual(
    new Set(['state', 'row', 'worker']),
  );
});
