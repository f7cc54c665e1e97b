import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { toRequest } from '@tradewind/cli/request-words.ts';
import { aggregate, contract, id, int64, parseExactJson, post, service, webhook, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

// The first of these survives as a number, and the others would become it.
const IDS = ['1790000000000000000', '1790000000000000121', '1790000000000000122'];

const scan = z.object({
  parcelId: id,
  scanId: int64,
  grams: z.number().optional(),
  cents: z.coerce.number().optional(),
});
const depot = contract('depot', { commands: { Scan: scan }, events: { Scanned: scan } });
const hook = (name: string, parse: (text: string) => unknown) =>
  webhook(depot, name, {
    path: `/${name}`,
    headers: [],
    verify: ({ body }) => scan.parse(parse(body.toString())),
    id: ({ scanId }) => scanId,
    handle: depot.Scan,
  });
const declared = service(depot, [
  aggregate(depot, 'parcel', { id: 'parcelId', initial: {}, decide: { Scan: depot.Scanned }, evolve: {} }),
  post('/scans', depot.Scan),
  hook('exact', parseExactJson),
  hook('rounding', JSON.parse),
]);

let bed: SystemTestBed;
let replica: Replica;
beforeEach(async () => void (replica = await (bed = new SystemTestBed()).start(declared)));
afterEach(() => bed.stop());

async function send(path: string, fields: string): Promise<string> {
  const headers = {
    'content-type': 'application/json',
    'idempotency-key': bed.random.id(),
    'x-caller': 'operator:olga',
  };
  const { status, body } = await replica.handler({
    method: 'POST',
    path,
    headers,
    body: Buffer.from(`{"parcelId":"p",${fields}}`),
  });
  return `${status} ${body}`;
}

test.each(['/scans', '/exact'])('%s takes neighbouring 64-bit ids whole', async (path) => {
  for (const each of [...IDS, 7, '"8"', '1790000000000000123.0', '1.790000000000000124E18'])
    await send(path, `"scanId":${each}`);
  expect(bed.stored('depot').map(({ data }) => Object(data).scanId)).toEqual([
    ...IDS,
    '7',
    '8',
    '1790000000000000123',
    '1790000000000000124',
  ]);
});

test.each(['grams', 'cents'])('the number %s refuses an integer that it would round, and no other', async (field) => {
  expect(await send('/scans', `"scanId":1,"${field}":${IDS[1]}`)).toMatch(new RegExp(`^4.*/body/${field}.*int64`));
  expect(await send('/scans', `"scanId":1,"${field}":${1e20}`)).toMatch(/^200/);
});

test('a delivery fails if its code has rounded an integer that it uses', async () => {
  expect(await send('/rounding', `"scanId":${IDS[1]}`)).toMatch(/^500/);
  expect(bed.logged.join()).toContain('parseExactJson');
  expect(await send('/rounding', `"scanId":1,"unread":${IDS[1]}`)).toMatch(/^200/);
});

test('the command line keeps the digits', () => {
  expect(toRequest('POST', '/scans', [`scanId:=${IDS[1]}`]).body).toEqual({ scanId: IDS[1] });
});
