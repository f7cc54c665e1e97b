import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { encode } from '@tradewind/messages/codec.ts';
import { aggregate, contract, id, post, saga, service, worker, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import type { ServicePorts } from '../services/runtime/service-ports.ts';

const letter = z.object({ letterId: id });
const office = contract('office', { commands: { Stamp: letter }, events: { Stamped: letter } });
const courier = contract('courier', { commands: { Send: letter }, events: { Sent: letter } });
const couriers = service(courier, [worker(courier.Send, { run: async (data) => courier.Sent(data) })]);
const stamping = worker(office.Stamp, { run: async (data) => office.Stamped(data) });
const mailing = () => saga(office, 'mailing', { input: letter, id: 'letterId' });
const stamped = () => mailing().step(office.Stamp, { done: office.Stamped, mayStay: true });
const before = service(office, [stamping, post('/letters', stamped())]);
const after = service(office, [
  stamping,
  post('/letters', stamped().step(courier.Send, { done: courier.Sent, mayStay: true })),
]);
const HISTORY = 3_000;

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const mail = (to: Replica, letterId: string) => bed.request(to, 'POST /letters', { body: { letterId } });
const countInOffice = (type: string) => bed.stored('office').filter((each) => each.type.includes(type)).length;

/** Appends events to the courier's store, and waits until the log has them. */
async function fill({ ports }: Replica, count: number, streamOf = (n: number) => `old-${n}`): Promise<void> {
  for (let n = 0; n < count; n += 1) {
    const [id, stream] = [bed.random.id(), streamOf(n)];
    const stamp = { id, source: '/courier', partitionkey: stream, correlationid: id, causationid: id };
    const event = encode(courier.Sent.definition, { letterId: `l-${n}` }, { ...stamp, now: bed.clock.now() });
    await ports.store!.append([{ stream, expected: 'any', events: [event] }]);
  }
  await bed.clock.sleep(2_000);
}

/** Counts the records that a process's consumers get, and the events that its scans read. */
function countReads() {
  const read = { records: 0, events: 0 };
  const ports = ({ log, store }: ServicePorts): Partial<ServicePorts> => ({
    log: {
      ...log!,
      subscribe: (options, handle) => log!.subscribe(options, (all) => ((read.records += all.length), handle(all))),
    },
    store: {
      ...store!,
      readAll: (...page) => store!.readAll(...page).then((all) => ((read.events += all.length), all)),
    },
  });
  return { read, ports };
}

test.each(['saga', 'step'])("a new %s does not read its participant's history", async (what) => {
  await fill(await bed.start(couriers), HISTORY);
  const former = what === 'step' ? await bed.start(before) : undefined;
  const { read, ports } = countReads();
  const pod = await bed.start(after, { ports });
  await former?.stop();
  await bed.clock.sleep(30_000);
  await mail(pod, 'new');
  await bed.clock.until(() => countInOffice('saga-ended') === 1);
  expect(bed.happened('courier')).toHaveLength(HISTORY + 1);
  expect(read.records).toBeLessThan(50);
});

test('an open saga gets its answer from a topic that its group has never read', async () => {
  const participant = await bed.start(couriers);
  const sending = service(office, [
    stamping,
    post('/letters', mailing().step(courier.Send, { done: courier.Sent, timeout: '1h', mayStay: true })),
  ]);
  const subscribe = async () => ({ assigned: () => [], stop: async () => undefined });
  const deaf = await bed.start(sending, { ports: ({ log }) => ({ log: { ...log!, subscribe } }) });
  await mail(deaf, 'early');
  await bed.clock.until(() => bed.happened('courier').length === 1);
  await deaf.stop();
  await fill(participant, HISTORY);
  await bed.start(sending);
  await bed.clock.sleep(10_000);
  expect(countInOffice('saga-ended')).toBe(1);
});

test('scrapes keep the gauges of sagas while timers are slow to count, and count them rarely', async () => {
  let counts = 0;
  const pod = await bed.start(
    service(office, [
      stamping,
      post('/letters', mailing().waitFor(office.Stamped, { key: 'letterId', timeout: '1d' })),
    ]),
    {
      ports: ({ store }) => ({
        store: {
          ...store!,
          countTimers: (paths) => ((counts += 1), bed.clock.sleep(1_500).then(() => store!.countTimers(paths))),
        },
      }),
    },
  );
  await mail(pod, 'slow');
  const scrape = async () => /^sagas_in_progress.* (\d+)$/m.exec(await pod.metrics.metrics())?.[1];
  for (let n = 0; n < 10; n += 1) await scrape().then(() => bed.clock.sleep(15_000));
  counts = 0;
  for (let n = 0; n < 8; n += 1) await scrape().then(() => bed.clock.sleep(15_000));
  expect({ open: await scrape(), counts }).toEqual({ open: '1', counts: 0 });
  await mail(pod, 'later');
  for (let n = 0; n < 10; n += 1) await scrape().then(() => bed.clock.sleep(15_000));
  expect(await scrape()).toBe('2');
});

const lettersWith = (more: { unique?: { last: (state: { last: string }) => string }; snapshots?: string }) =>
  service(courier, [
    aggregate(courier, 'letter', {
      id: 'letterId',
      initial: { last: '' },
      evolve: { Sent: (_, { letterId }) => ({ last: letterId }) },
      decide: { Send: (data) => courier.Sent(data) },
      ...more,
    }),
    post('/letters', courier.Send),
  ]);

test('a new unique rule reserves the values of its aggregates, and reads few other events', async () => {
  const former = await bed.start(lettersWith({}));
  await fill(former, HISTORY, (n) => (n % 2 ? `letter-${n}` : `old-${n}`));
  await former.stop();
  const { read, ports } = countReads();
  const pod = await bed.start(lettersWith({ unique: { last: ({ last }) => last } }), { ports });
  const statuses = await Promise.all(['l-1', 'l-999', 'l-2999', 'l-2'].map(async (id) => (await mail(pod, id)).status));
  expect(statuses).toEqual([409, 409, 409, 200]);
  expect(read.events).toBeLessThan(1_100);
});

test.each([
  [{}, [expect.stringContaining('letter-long has 10000 events')]],
  [{ snapshots: '1' }, []],
])('a long stream of an aggregate with %j is warned of once, unless it has snapshots', async (more, warnings) => {
  const pod = await bed.start(lettersWith(more));
  await fill(pod, 10_000, () => 'letter-long');
  for (let n = 0; n < 2; n += 1) await mail(pod, 'long');
  expect(bed.warnings).toEqual(warnings);
});
