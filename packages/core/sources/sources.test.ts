import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { DurableState } from '@tradewind/event-store/memory/durable.ts';
import { wrapForeign } from '@tradewind/log/foreign.ts';
import { logErrors } from '@tradewind/log/port.ts';
import { envelopeSchema } from '@tradewind/messages/envelope-schema.ts';
import { aggregate, contract, RetryAfter, service, source, withLocalCommands, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

const scan = z.object({ scanId: z.string(), parcelId: z.string() });
const tracking = contract('track2', { events: { Scanned: scan } });
const PARKED = '/parked/track2.source.scans';

const declare = (options: { decode?(value: Buffer): unknown; from?: 'end' } = {}) =>
  service(
    tracking,
    [
      source(tracking, 'scans', {
        record: scan,
        id: ({ scanId }) => scanId,
        tenant: (_, { headers }) => headers['tenant'] ?? '',
        handle: tracking.Scanned,
        key: 'parcelId',
        ...options,
      }),
    ],
    { tenants: true },
  );

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const json = (scanId: string, parcelId = 'p') => JSON.stringify({ scanId, parcelId });
const scanned = () => bed.stored('track2').map(({ tenant, data }) => `${tenant} ${Object(data).scanId}`);

async function write({ ports: { log } }: Replica, values: (string | null)[], { key = 'p', tenant = 'acme' } = {}) {
  await bed.clock.sleep(3_000);
  const wrap = (value: string | null) =>
    wrapForeign(bed.random.id(), {
      key: Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      headers: [['tenant', Buffer.from(tenant)]],
      at: 0,
    });
  await log!.publish('scans', values.map(wrap));
  await bed.clock.sleep(10_000);
}

test('each id has one effect for each tenant, in the order of its key, and its event fits the published envelope', async () => {
  const declared = declare();
  const [replica] = [await bed.start(declared), await bed.start(declared)];
  await write(replica, [json('1'), null, `\uFEFF${json('2')}`, json('1'), json('3', 'blå pakke')]);
  await write(replica, [json('1')], { tenant: 'zenith' });
  expect(scanned()).toEqual(['acme 1', 'acme 2', 'acme 3', 'zenith 1']);
  for (const event of bed.stored('track2')) envelopeSchema.parse(event);
  expect((await bed.request(replica, 'GET /sources/scans')).body).toMatchObject({ lag: 0 });
  await expectLedgerToHold(bed, declared);
});

test.each([
  ['{', 'not JSON'],
  ['\0\0\0\0\u0001avro', 'schema registry'],
  ['{"scanId":1}', 'scanId: Invalid input'],
  [json('x', 'a/b'), 'parcelId is not a valid id'],
])('%j is parked with its key, others go on, and an operator corrects it', async (bad, reason) => {
  const declared = declare();
  const replica = await bed.start(declared);
  await write(replica, [bad, json('2')]);
  await write(replica, [json('3', 'q')], { key: 'q' });
  const [first, behind] = (await bed.request(replica, `GET ${PARKED}`)).body['records'] as { id: string }[];
  expect([first, behind]).toMatchObject([
    { key: 'p', reason: expect.stringContaining(reason) },
    { code: 'waits-behind' },
  ]);
  await bed.request(replica, `POST ${PARKED}/${first!.id}/drop`, { body: { reason: 'corrected' } });
  const feed = (body: object, caller?: string) =>
    bed.request(replica, 'POST /sources/scans/records?tenant=acme', { body, caller });
  expect([(await feed({})).status, (await feed({}, 'operator:olga;tenant=zenith')).status]).toEqual([422, 403]);
  expect((await feed({ scanId: '1', parcelId: 'p' })).body).toEqual({ outcome: 'done' });
  await bed.request(replica, `POST ${PARKED}/redrive`, { body: {} });
  await expectLedgerToHold(bed, declared);
  expect(scanned()).toEqual(['acme 3', 'acme 1', 'acme 2']);
});

test('a decoder can skip a record, and its outage parks nothing', async () => {
  let isAway = true;
  const declared = declare({
    decode(value) {
      if (isAway) throw new RetryAfter('1s');
      return value.length > 0 ? { scanId: value.toString('hex'), parcelId: 'p' } : undefined;
    },
  });
  const replica = await bed.start(declared);
  await write(replica, ['', '\0\u0001']);
  expect((await bed.request(replica, 'GET /sources/scans')).body).toMatchObject({ lag: 2 });
  isAway = false;
  await bed.clock.sleep(10_000);
  expect(scanned()).toEqual(['acme 0001']);
  await expectLedgerToHold(bed, declared);
});

test.each([
  [undefined, ['acme 1', 'acme 2']],
  ['end' as const, ['acme 2']],
])('with from: %s, a database without a position gets %j, wherever the group is', async (from, expected) => {
  await write(await bed.start(declare()), [json('1')]);
  await bed.stop();
  bed.memory.of('track2').store = new DurableState();
  bed.memory.log.topics.delete('tradewind.track2');
  await write(await bed.start(declare({ from })), [json('2')]);
  expect(scanned()).toEqual(expected);
  await expectLedgerToHold(bed, declare());
});

test('the service is ready while the cluster of its source refuses it, and says why it reads nothing', async () => {
  const openKafka = () => Promise.reject(logErrors.error('log-credentials-refused'));
  const replica = await bed.start(declare(), {
    settings: { SCANS_KAFKA_BROKERS: 'other:9092' },
    ports: () => ({ openKafka }),
  });
  await bed.clock.sleep(10_000);
  expect(await replica.service.unreadyReasons()).toEqual([]);
  expect((await bed.request(replica, 'GET /sources/scans')).body['fault']).toContain('credentials');
  expect(bed.warnings).toEqual([expect.stringContaining('the source scans does not read the topic scans')]);
});

test('a source that loses its topic says so in its status and its metrics', async () => {
  const replica = await bed.start(declare());
  await write(replica, [json('1')]);
  const reach = () => replica.metrics.getSingleMetricAsString('source_reachable');
  expect(await reach()).toMatch(/ 1$/);
  bed.memory.log.topics.delete('scans');
  await bed.clock.sleep(60_000);
  expect(await reach()).toMatch(/ 0$/);
  expect((await bed.request(replica, 'GET /sources/scans')).body['fault']).toContain('scans');
});

test('a record can become a local command', async () => {
  const local = withLocalCommands(tracking, { Scan: scan });
  const parcel = aggregate(local, 'parcel', {
    id: 'parcelId',
    initial: {},
    decide: { Scan: tracking.Scanned },
    evolve: {},
  });
  const scans = source(local, 'scans', {
    record: scan,
    id: ({ scanId }) => scanId,
    tenant: () => 'acme',
    handle: local.Scan,
  });
  const declared = service(tracking, [parcel, scans], { tenants: true });
  await write(await bed.start(declared), [json('1'), json('1')]);
  expect(scanned()).toEqual(['acme 1']);
  await expectLedgerToHold(bed, declared);
});
