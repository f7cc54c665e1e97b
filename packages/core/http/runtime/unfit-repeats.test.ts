import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { Refusal, route } from 'tradewind';
import { z } from 'zod';
import { SystemTestBed, type Replica } from '../../../../test/harness/system-test-bed.ts';
import { aggregate } from '../../aggregates/aggregate.ts';
import { post } from '../../routes/post.ts';
import { saga } from '../../sagas/saga.ts';
import { service } from '../../services/service.ts';

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const price = z.object({ itemId: z.string(), cents: z.int() });
const NARROWED = {
  'a new field': price.extend({ unit: z.string() }),
  'a new rule of the whole': price.refine(({ cents }) => cents > 100),
};

function fleetOf(input: z.ZodType) {
  const fleet = contract('fleet', { commands: { Price: input as typeof price }, events: { Priced: price } });
  const item = aggregate(fleet, 'item', { id: 'itemId', initial: {}, decide: { Price: fleet.Priced }, evolve: {} });
  const waiting = saga(fleet, 'waiting', { input: input as typeof price, id: 'itemId' }).wait('1s');
  const offers = route('POST', '/offers', {
    uses: [item],
    body: input as typeof price,
    answers: { 200: z.object({}) },
    refusals: { 'too-low': { status: 409, kept: true } },
    write: ({ body }) => {
      if (body.cents < 5) throw new Refusal('too-low', 'An offer begins at 5 cents.');
      return fleet.Price(body);
    },
    answer: () => ({ status: 200, body: {} }),
  });
  return service(fleet, [item, post('/prices', fleet.Price), post('/waits', waiting), offers]);
}

const sendTo =
  (path: string) =>
  async (to: Replica, key: string, cents = 7) => {
    const { status, body } = await bed.request(to, `POST ${path}`, { key, body: { itemId: 'i1', cents } });
    return [status, body['code']];
  };

const cases = Object.entries(NARROWED).flatMap(([what, input]) =>
  ['/prices', '/waits', '/offers'].map((path) => [path, what, input] as const),
);

test.each(cases)('a repeat to %s is told that it was done, though the body lacks %s', async (path, _, input) => {
  const send = sendTo(path);
  const earlier = await bed.start(fleetOf(price));
  expect(await send(earlier, 'k')).toEqual([path === '/waits' ? 202 : 200, undefined]);
  await bed.clock.sleep(3_000);
  await earlier.stop();
  const later = await bed.start(fleetOf(input));
  const before = bed.stored('fleet');

  expect(await send(later, 'k')).toEqual([409, 'request-already-done']);
  expect(await send(later, 'k', 8)).toEqual([422, 'request-invalid']);
  expect(await send(later, 'other')).toEqual([422, 'request-invalid']);
  bed.loseResponses('fleet');
  expect(await send(later, 'k')).toEqual([409, 'request-already-done']);
  expect(bed.stored('fleet')).toEqual(before);
});

test('a repeat whose refusal was kept is not told that it was done', async () => {
  const send = sendTo('/offers');
  const earlier = await bed.start(fleetOf(price));
  expect(await send(earlier, 'k', 1)).toEqual([409, 'too-low']);
  await earlier.stop();
  const later = await bed.start(fleetOf(NARROWED['a new field']));

  expect(await send(later, 'k', 1)).toEqual([422, 'request-invalid']);
});
