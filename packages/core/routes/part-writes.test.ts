import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { contract, part, route, service, z, type PartWrite } from 'tradewind';
import { encode } from 'tradewind/messages/codec.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

const tally = z.object({ count: z.int() });
const gate = contract('gate', { events: { Passed: tally } });

const turnstile = part({
  create: ({ store, runtime: { clock, random } }) => ({
    value: (id: string): PartWrite<z.output<typeof tally>> => ({
      id,
      async commit({ lineage, checkVersion, respond }) {
        if (id === 'silent') return;
        const [{ version = 0 } = {}] = await store.load([{ stream: id }]);
        if (id !== 'careless') checkVersion(version);
        const data = { count: version + 1 };
        const attributes = { ...lineage, id: random.id(), source: '/gate', partitionkey: id, now: clock.now() };
        const events = [encode(gate.Passed.definition, data, attributes)];
        await store.append([{ stream: id, expected: version, events }], respond(data));
      },
      ...(id !== 'forgetful' && { recover: ([first]) => tally.parse(first.data) }),
    }),
  }),
});

const declared = service(gate, [
  turnstile,
  route('POST', '/gates/{id}', {
    uses: [turnstile],
    conditional: true,
    answers: { 200: tally },
    write: ({ params }, { use }) => use(turnstile)(params.id),
    answer: (body) => ({ status: 200, body, version: body.count }),
  }),
]);

let bed: SystemTestBed;
let replica: Replica;
beforeEach(async () => void (replica = await (bed = new SystemTestBed()).start(declared)));
afterEach(() => bed.stop());

const pass = (id: string, key?: string) => bed.request(replica, `POST /gates/${id}`, { key });

test("a part's write takes effect once for its key, and a repeat gets the first answer", async () => {
  const counts = [await pass('north', 'a'), await pass('north', 'b'), await pass('north', 'a')];
  expect(counts.map(({ body }) => body['count'])).toEqual([1, 2, 1]);
  expect(bed.stored('gate')).toMatchObject([{ correlationid: 'north', authid: 'olga' }, {}]);
});

async function passIf(id: string, condition: Record<string, string>): Promise<number> {
  const headers = { 'x-caller': 'operator:olga', ...condition };
  return (await replica.handler({ method: 'POST', path: `/gates/${id}`, headers, body: Buffer.alloc(0) })).status;
}

test('If-Match is compared with the version that the part names', async () => {
  await pass('north');
  expect(await passIf('north', { 'if-match': '"7"' })).toBe(412);
  expect(await passIf('north', { 'if-match': '"1"' })).toBe(200);
});

test('If-Match creates nothing, and a part that names no version takes no condition', async () => {
  await pass('careless');
  expect(await passIf('north', { 'if-match': '*' })).toBe(412);
  expect(await passIf('careless', { 'if-match': '"7"' })).toBe(412);
  expect(await passIf('careless', { 'if-none-match': '*' })).toBe(412);
  expect(bed.happened('gate')).toHaveLength(1);
});

test('an answer that a restore has lost is made again if the write can recover its result', async () => {
  await Promise.all([pass('north', 'a'), pass('forgetful', 'b')]);
  bed.loseResponses('gate');
  expect([(await pass('north', 'a')).body, (await pass('forgetful', 'b')).body]).toMatchObject([
    { count: 1 },
    { code: 'request-already-done' },
  ]);
  expect(bed.happened('gate')).toHaveLength(2);
});

test('a write that does not respond is a bug', async () => {
  expect((await pass('silent')).status).toBe(500);
  expect(bed.logged.join()).toContain('must call respond');
});
