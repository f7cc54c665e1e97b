import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Task } from '@tradewind/tasks/port.ts';
import {
  aggregate,
  contract,
  get,
  id,
  part,
  post,
  route,
  router,
  saga,
  service,
  upstream,
  view,
  worker,
  z,
  type Part,
} from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { ReceiptStore } from '../commands/runtime/receipt-store.ts';
import { warningsIn } from '../services/service.ts';

const loan = z.object({ loanId: id, riderId: id });
const shed = contract('shed', {
  commands: { Lend: loan, TakeBack: loan, Bill: loan },
  events: { Lent: loan, TakenBack: loan, Billed: loan },
});
const bike = aggregate(shed, 'bike', {
  id: 'riderId',
  initial: { riderId: '' },
  decide: { Lend: shed.Lent, TakeBack: shed.TakenBack },
  evolve: {},
});
const bill = worker(shed.Bill, { run: shed.Billed });
const lending = saga(shed, 'lending', { input: loan, id: 'loanId' })
  .step(shed.Lend, { done: shed.Lent })
  .undo(shed.TakeBack, { done: shed.TakenBack })
  .step(shed.Bill, { done: shed.Billed, mayStay: true })
  .wait('1h');
const loans = view('loans', {
  from: [shed],
  row: loan,
  key: 'loanId',
  by: ['riderId'],
  on: { Lent: (_, data) => data },
});
const shedWith = (...more: Part[]) => service(shed, [bike, bill, ...more]);

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

test('the derived events of all parts are published', async () => {
  const deriving = (name: string) =>
    part({
      create: () => ({
        derivedEvents: ({ envelope }) => [{ ...envelope, id: `${envelope.id}.${name}`, type: `${name}.v1` }],
      }),
    });
  const replica = await bed.start(shedWith(deriving('one'), deriving('two'), post('/loans', shed.Lend)));
  const types: string[] = [];
  await replica.ports.log!.subscribe({ group: 'reader', topics: ['tradewind.shed'] }, async (records) => {
    types.push(...records.map(({ envelope }) => envelope.type));
  });
  await bed.request(replica, 'POST /loans', { body: { loanId: 'l1', riderId: 'ada' } });
  await bed.clock.sleep(2_000);
  expect(types).toEqual(['tradewind.shed.lent.v1', 'one.v1', 'two.v1']);
});

test("the store's migrations of all parts run", async () => {
  const ran: string[] = [];
  const migrating = (name: string) => part({ storeMigration: async () => void ran.push(name), create: () => ({}) });
  await shedWith(migrating('one'), migrating('two')).needs.storeMigration?.('');
  expect(ran).toEqual(['one', 'two']);
});

test.each<[string, (options: object) => Part, object]>([
  ['every row of the view loans', (options) => get('/loans', loans, options), { shows: 'all' }],
  ['every row of the view loans', (options) => get('/loans/{id}', loans, options), { shows: ['riderId'] }],
  ['every bike', (options) => get('/bikes/{id}', bike, options), { shows: 'all' }],
  ['every lending', (options) => get('/lendings/{id}', lending, options), { shows: [] }],
  ['every lending', (options) => post('/lendings/{id}/cancel', lending.cancel, options), {}],
  ['whatever the input of a lending names', (options) => post('/lendings', lending, options), { takes: 'all' }],
  ['whatever shed.Lend names', (options) => post('/loans', shed.Lend, options), { takes: 'all', shows: 'all' }],
])('a route beyond operators that could reach %s must say whose data, and which fields', (reach, declare, fields) => {
  for (const roles of [['customer'], ['operator', 'clerk'], []]) {
    expect(() => declare({ roles, ...fields })).toThrow(`shared: true if each caller may reach ${reach}`);
    expect(() => declare({ roles, shared: 'no', ...fields })).toThrow('whose data it reaches');
    expect(declare({ roles, shared: true, ...fields }).kind).toMatch(/-route$/);
  }
  for (const option of Object.keys(fields))
    expect(() => declare({ owner: 'riderId', ...fields, [option]: undefined })).toThrow(`, or ${option}: 'all'`);
  const said = [{ owner: 'riderId', ...fields }, { roles: ['operator'] }, {}];
  expect(said.flatMap((options) => warningsIn(shedWith(declare(options))))).toEqual([]);
  expect(() => declare({ owner: 'riderId', shared: true })).toThrow('choose one');
});

test("the refusal of a command's route says whose fields `shows` lists", () => {
  expect(() => post('/loans', shed.Lend, { owner: 'riderId', takes: 'all' })).toThrow(
    "add shows: ['FIELD', …] with fields of the events that shed.Lend causes, or shows: 'all'",
  );
});

test.each<[string, (options: object) => Part]>([
  ['router', (options) => router('/loans', () => () => undefined, options)],
  [
    'route',
    (options) =>
      route('GET', '/loans', { uses: [loans], answers: { 204: null }, read: () => ({ status: 204 }), ...options }),
  ],
])('a %s beyond operators must say that it shares its data, or checks its caller', (_, declare) => {
  const roles = ['customer'];
  expect(() => declare({ roles })).toThrow('/loans is open to the role customer, so it must say whose data it reaches');
  const said = [{ roles, shared: true }, { roles, checksCaller: true }, {}];
  expect(said.flatMap((options) => warningsIn(shedWith(declare(options))))).toEqual([]);
});

test('an upstream and a hand-written route beyond operators must say that too', async () => {
  const [roles, refusal] = [
    ['customer', 'operator'],
    '/loans is open to the role customer, so it must say whose data it reaches',
  ];
  expect(() => upstream('loans', { roles })).toThrow(refusal);
  expect(upstream('loans', { roles, checksCaller: true }).warnings).toEqual([]);
  const open = { method: 'GET', path: '/loans', operationId: 'loans', audience: 'public', roles };
  const byHand = (said: object) =>
    shedWith(
      part({
        create: () => ({ routes: [{ ...open, ...said, handle: async () => ({ status: 200, body: {} }) }] as never }),
      }),
    );
  await expect(async () => bed.start(byHand({}))).rejects.toThrow(refusal);
  expect((await bed.request(await bed.start(byHand({ shared: true })), 'GET /loans')).status).toBe(200);
});

test.each(['refers to', 'has a copy of'])(
  'a stored receipt that %s its events answers a repeated command, and lets it be undone',
  async (form) => {
    const declared = shedWith(
      lending,
      post('/loans', lending),
      post('/loans/{id}/cancel', lending.cancel),
      get('/loans/{id}', lending),
    );
    const sent: Task[] = [];
    const before = await bed.start(declared, {
      ports: ({ tasks }) => ({ tasks: { ...tasks!, publish: (all) => (sent.push(...all), tasks!.publish(all)) } }),
    });
    for (const loanId of ['l1', 'l2']) await bed.request(before, 'POST /loans', { body: { loanId, riderId: 'ada' } });
    await bed.clock.sleep(2_000);
    const store = before.ports.store!;
    const receipts = new ReceiptStore({ store });
    for (const { envelope } of form === 'has a copy of' ? sent : []) {
      const stored = await receipts.find(envelope.id);
      const answer = await receipts.toAnswer(envelope.id, stored.receipt.answer!);
      await receipts.save(envelope.id, stored, { ...stored.receipt, answer });
    }
    expect(JSON.stringify(await store.listLevels('receipt:', '', 10)).includes('riderId')).toBe(
      form === 'has a copy of',
    );
    await before.stop();
    const after = await bed.start(declared);
    await after.ports.tasks!.publish(sent);
    await bed.clock.sleep(2_000);
    const causedBy = (commandId: string) => bed.stored('shed').filter(({ causationid }) => causationid === commandId);
    expect(sent).toHaveLength(4);
    for (const { envelope } of sent) {
      const [{ type, data }, answer] = causedBy(envelope.id) as [Envelope, Envelope];
      expect(answer.data).toEqual({ outcome: 'events', events: [{ type, data }] });
    }
    for (const loanId of ['l1', 'l2']) await bed.request(after, `POST /loans/${loanId}/cancel`);
    await ending(bed, after, '/loans/l2');
    expect(bed.happened('shed').sort()).toEqual(['billed', 'billed', 'lent', 'lent', 'taken-back', 'taken-back']);
    await expectLedgerToHold(bed, declared);
  },
);
