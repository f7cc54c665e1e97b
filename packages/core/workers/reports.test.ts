import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import {
  aggregate,
  contract,
  get,
  id,
  part,
  post,
  Refusal,
  saga,
  service,
  webhook,
  withLocalCommands,
  worker,
  z,
} from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { createParts, readSettings } from '../services/runtime/create-service.ts';

const parcelId = z.object({ parcelId: id });
const parcels = contract('carrier', {
  commands: { Ship: parcelId, Recall: parcelId },
  events: { Shipped: parcelId, Recalled: parcelId },
});
const reports = withLocalCommands(parcels, { RecordShipment: parcelId });

const parcel = aggregate(reports, 'parcel', {
  id: 'parcelId',
  initial: { isShipped: false },
  decide: {
    RecordShipment(data, { isShipped }) {
      if (data.parcelId === 'forbidden') throw new Refusal('parcel-forbidden', 'This parcel cannot be shipped.');
      return isShipped ? [] : parcels.Shipped(data);
    },
  },
  evolve: { Shipped: () => ({ isShipped: true }) },
});

const tracking = webhook(reports, 'tracking', {
  path: '/tracking',
  headers: ['Signature'],
  verify: ({ body, headers, allHeaders }) =>
    headers.Signature === 'right' && allHeaders['content-type'] === 'text/plain' && { parcelId: body.toString() },
  id: (delivery) => delivery.parcelId,
  handle: (delivery) => reports.RecordShipment(delivery),
});

let bed: SystemTestBed;
let calls: string[];
/** Delivers a callback to the replica that has started last, without HTTP. */
let callBack: (parcelId: string, signature?: string) => Promise<void>;

beforeEach(() => void ([bed, calls] = [new SystemTestBed(), []]));
afterEach(() => bed.stop());

const socket = part({
  uses: [tracking],
  create({ use }) {
    callBack = (body, Signature = 'right') => use(tracking).deliver(body, { Signature, 'Content-Type': 'text/plain' });
    return {};
  },
});

function carrier({ uses = [parcel], whileCalling = async () => {} } = {}) {
  const ship = worker(parcels.Ship, {
    uses,
    retries: { attempts: 1 },
    async run(data, { use }) {
      calls.push(data.parcelId);
      if (uses.length > 0) await use(parcel).load(data.parcelId);
      await whileCalling();
      return reports.RecordShipment(data);
    },
  });
  const recall = worker(parcels.Recall, { run: (data) => parcels.Recalled(data) });
  const shipping = saga(parcels, 'shipping', { input: parcelId, id: 'parcelId' })
    .step(parcels.Ship, { done: parcels.Shipped, key: 'parcelId' })
    .undo(parcels.Recall, { done: parcels.Recalled });
  const routes = [post('/parcels', shipping), get('/parcels/{id}', shipping)];
  return service(parcels, [parcel, ship, recall, shipping, socket, ...routes]);
}

async function ship(declared: ReturnType<typeof carrier>, id: string) {
  const replica = await bed.start(declared);
  // A second process takes the callbacks, so the worker's process has a stale state.
  await bed.start(service(contract('carrier', { events: { Shipped: parcelId } }), [parcel, socket]));
  await bed.request(replica, 'POST /parcels', { body: { parcelId: id } });
  return { replica, ended: await ending(bed, replica, `/parcels/${id}`, 10_000) };
}

test("the events of the aggregate that a worker reports to are the worker's answer", async () => {
  const declared = carrier();
  expect((await ship(declared, 'p1')).ended).toMatchObject({ outcome: 'confirmed' });
  await callBack('p1');
  expect(bed.stored('carrier').filter(({ subject }) => subject === 'parcel-p1')).toMatchObject([
    { type: 'tradewind.carrier.shipped.v1', causationid: 'carrier.shipping:ship:0:p1' },
  ]);
  await expectLedgerToHold(bed, declared);
});

test('a report that a callback has overtaken is decided again, without a second call or a second event', async () => {
  const declared = carrier({ whileCalling: () => callBack('p1') });
  expect((await ship(declared, 'p1')).ended).toMatchObject({ outcome: 'confirmed' });
  await bed.clock.sleep(5_000);
  expect([calls, bed.happened('carrier')]).toEqual([['p1'], ['shipped']]);
  await expectLedgerToHold(bed, declared);
});

test("the aggregate's refusal rejects the step", async () => {
  expect((await ship(carrier(), 'forbidden')).ended).toMatchObject({
    outcome: 'cancelled',
    detail: expect.stringContaining('parcel-forbidden'),
  });
});

test('a command for an aggregate that the worker does not use is a dead letter that says so', async () => {
  const { replica } = await ship(carrier({ uses: [] }), 'p1');
  expect((await replica.ports.tasks!.deadLetters('carrier.ship', 1))[0]?.reason).toContain(
    'has returned carrier.RecordShipment, which no aggregate in its "uses" decides',
  );
});

test('a recovery gives the receipt of a report to the worker, whose undo can then follow', async () => {
  const declared = carrier();
  await ship(declared, 'p1');
  const runtime = { clock: bed.clock, random: bed.random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const parts = createParts(declared, bed.memory.portsOf(declared, runtime), runtime, readSettings(declared, {}));
  const event = bed.stored('carrier').find(({ subject }) => subject === 'parcel-p1')!;
  const cause = { commandId: event.causationid, commandType: parcels.Ship.definition.type };
  const levels = parts.flatMap(({ recovery }) => recovery?.implied?.(event, cause).levels ?? []);
  expect(levels.map(({ data }) => data?.(undefined))).toMatchObject([{ by: { part: 'worker' } }]);
});

test('a delivery without HTTP is verified like any other', async () => {
  await bed.start(carrier());
  await expect(callBack('p1', 'wrong')).rejects.toMatchObject({ code: 'webhook-unverified' });
  expect(bed.happened('carrier')).toEqual([]);
});

test('a worker has a queue of its own if, and only if, its command has an exchange of its own', () => {
  const exchange = { name: 'tradewind.alerts', kind: 'topic' } as const;
  const alerts = contract('alerts', { commands: { Raise: { schema: parcelId, exchange } } });
  const [queue, run] = [{ name: 'alerts.late', patterns: ['late.*'] }, () => undefined];
  expect(() => worker(alerts.Raise, { run })).toThrow('needs queue: { name, patterns }');
  expect(() => worker(parcels.Ship, { queue, run })).toThrow('can have no queue');
  expect(service(alerts, [worker(alerts.Raise, { queue, run })]).needs).toMatchObject({ store: true, queues: [queue] });
});
