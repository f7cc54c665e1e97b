import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { DAY_MS } from './conformance/calendar.ts';
import { ClubsBed } from './conformance/clubs-bed.ts';
import { clubs } from './conformance/clubs.ts';

// A test starts up to four releases, one after another.
jest.setTimeout(300_000);

let bed: ClubsBed;
beforeEach(async () => void (bed = await ClubsBed.open()));
afterEach(() => bed.close());

const marks = async () => (await bed.settle(), [...(await bed.findMarks()).keys()].sort());
const age = async (days: number) => (await bed.settle(), bed.calendar.pass(days));
const held = (said: RegExp) => ({ code: 3, said: expect.stringMatching(said) });

test('an aggregate goes by its real state, with its copies, and a dry run counts it', async () => {
  await bed.release({ retention: '90d' });
  for (const name of ['staying', 'leaving']) await bed.write('members', name);
  await bed.write('provider', 'delivery', { id: 'leaving' });
  await bed.write('orders', 'order', { memberId: 'leaving' });
  await bed.settle();
  await bed.write('farewells', 'leaving');
  await age(91);

  const { env } = bed;
  bed.env = { ...env, PERSONAL_KEYS_URL: `${env['PERSONAL_KEYS_URL']}-elsewhere` };
  expect(await bed.expire('--dry-run')).toMatchObject(held(/desk.member stay.*personal-key-unavailable/));
  bed.env = env;

  const services = [{ sagas: 0, aggregates: 1 }, { sagas: 1, aggregates: 0 }, {}];
  expect(await bed.expire('--dry-run')).toMatchObject({ code: 0, services });
  expect(await bed.expire()).toMatchObject({ code: 0, services });
  expect(await marks()).toEqual(['staying']);
  expect(await bed.send(undefined, 'POST /provider', { id: 'leaving', mark: '', account: 'north' })).toEqual({
    outcome: 'repeated',
  });
  expect(await bed.askLedger()).toEqual([]);
});

test('an event that was kept for a saga which never starts goes by its own age', async () => {
  await bed.release({ retention: '90d', hasWelcome: true });
  await bed.write('provider', 'old', { id: 'old' });
  await age(91);
  await bed.write('provider', 'young', { id: 'young' });
  await bed.settle();
  expect(await bed.dump('saga-event-kept.*mark-old')).not.toEqual([]);
  expect(await bed.expire()).toMatchObject({ code: 0 });
  expect(await marks()).toEqual(['young']);
  expect(await bed.dump('saga-event-kept.*mark-young')).not.toEqual([]);
  expect(await bed.askLedger()).toEqual([]);
});

test("data ages by the database's clock, whatever a writer or the job has", async () => {
  await bed.release({ retention: '90d' }, 120);
  await bed.write('orders', 'ahead');
  await bed.settle();
  await bed.release({ retention: '90d' });
  await bed.write('orders', 'old');
  await age(91);
  await bed.release({ retention: '90d' }, -365);
  await bed.write('orders', 'behind');
  await bed.settle();
  await bed.running.stop();

  bed.calendar.skewMs = 365 * DAY_MS;
  expect(await bed.expire()).toMatchObject(held(/The clock of this process/));
  await bed.release({ retention: '90d' });
  expect(await bed.expire()).toMatchObject(held(/A clock that was ahead/));
  expect(await marks()).toEqual(['ahead', 'behind']);
  expect(await bed.askLedger()).toEqual([]);
  await age(121);
  expect(await bed.expire()).toMatchObject({ code: 0 });
  await bed.settle();
  expect(await marks()).toEqual([]);
});

test('a checkout deletes nothing that a running process, or the last one, would keep', async () => {
  await bed.release({ retention: '90d' });
  await bed.write('farewells', 'closed');
  await age(91);
  const keeping = await bed.database.serve(clubs({}), bed.env);
  expect(await bed.expire()).toMatchObject(held(/last started with no retention/));
  await bed.release({ retention: '90d', keepsMembers: true });
  expect(await bed.expire('--confirm 90d')).toMatchObject(held(/A process of desk runs with no retention/));
  await keeping.stop();

  bed.checkOut({ retention: '90d', removed: ['chat'] });
  expect(await bed.expire()).toMatchObject(held(/The service chat runs/));
  bed.checkOut({ retention: '90d' });
  expect(await bed.expire('--confirm 90d')).toMatchObject(held(/a running process has no closed/));
  expect(await marks()).toEqual(['closed']);
  await bed.release({ retention: '90d' });
  expect(await bed.expire()).toMatchObject({ code: 0 });
  expect(await marks()).toEqual([]);
});

test('a shorter period waits a day, anew after it was taken back, while the former one goes on', async () => {
  await bed.release({ retention: '90d' });
  await bed.write('orders', 'old');
  await age(88);
  await bed.write('orders', 'young');
  await age(3);
  await bed.release({ retention: '6m' });

  const waits = /The new retention of 6 minutes waits until .* from before .*--confirm 6m/;
  expect(bed.database.logged.join()).toMatch(waits);
  expect((await bed.run('storage show')).text).toMatch(waits);
  expect(await bed.send(undefined, 'GET /log/till/retention')).toMatchObject({
    inForce: '90d',
    pending: { period: '6m' },
  });
  expect(await bed.run('storage expire --confirm 180d')).toMatchObject({ code: 2 });
  expect(await bed.expire()).toMatchObject(held(waits));
  expect(await marks()).toEqual(['young']);

  await bed.release({ retention: '90d' });
  await age(2);
  await bed.release({ retention: '6m' });
  await age(0.9);
  await bed.release({ retention: '6m' });
  expect(await bed.expire()).toMatchObject(held(waits));
  await age(0.11);
  expect(await bed.expire()).toMatchObject({ code: 0 });
  expect(await marks()).toEqual([]);
});

test('the old data of removed parts is named, and goes once it is abandoned and known to have ended', async () => {
  await bed.release({ retention: '90d' });
  for (const route of ['orders', 'surveys', 'polls', 'talks']) await bed.write(route, route);
  await bed.settle();
  await bed.release({ retention: '90d', removed: ['survey', 'notes'], isUnlisted: true });
  await age(91);
  expect(await bed.expire('--dry-run')).toMatchObject(held(/till.survey stay.*view till.notes stay/));

  await bed.release({ retention: '90d', removed: ['survey', 'notes', 'poll', 'chat', 'book'] });
  await age(91);
  for (let passes = 0; passes < 2; passes += 1)
    expect(await bed.expire()).toMatchObject(held(/^[^:]*desk.poll stay.*sales stay[^:]*:[^:]*$/));
  await bed.sql('truncate tradewind_till__tables.sales');
  expect(await marks()).toEqual(['polls']);
  expect((await bed.expire()).left).toMatchObject([{ stream: 'poll-north/polls' }]);
  expect(await bed.askLedger()).toEqual([]);
});

test('parts that come back after the log was cut say what they have missed', async () => {
  await bed.release({ retention: '90d' });
  await bed.write('members', 'member');
  await bed.settle();
  await bed.release({ retention: '90d', removed: ['notes', 'book', 'renewal'], isUnlisted: true });
  await bed.write('orders', 'order');
  await bed.write('farewells', 'member');
  await bed.sql(
    `insert into tradewind_desk.levels values ('receipt:webhook:north/provider:old', 1, 0, 0, 0, '{"answer":{"outcome":"events","events":[{"data":"mark-stray"}]}}')`,
  );
  await age(91);
  expect(await bed.expire('--whole')).toMatchObject(held(/schedule desk.renewal stay/));
  expect(await marks()).toEqual(['member']);

  await bed.release({ retention: '90d' });
  expect(bed.database.logged.join()).toMatch(/renewal has missed events/);
  const gaps = ['orders', 'notes', 'book'].map(
    async (name) => (await bed.send(undefined, `GET /views/till.${name}`)).gaps,
  );
  expect(await Promise.all(gaps)).toMatchObject([undefined, [{ kind: 'not-whole' }], [{ kind: 'not-whole' }]]);
});
