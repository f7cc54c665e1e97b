import { expect, test } from '@jest/globals';
import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { PriceCache } from './price-cache.ts';

const asker = { deadline: Number.MAX_SAFE_INTEGER };

/** A fake inventory service that answers when the test says so. */
function inventory() {
  const waiting: { request: HttpRequest; answer(amount: number): void }[] = [];
  return {
    waiting,
    send: (request: HttpRequest) =>
      new Promise<HttpResponse>((resolve) => {
        const answer = (amount: number) => {
          const items = new URL(request.path, 'http://x').searchParams
            .get('ids')!
            .split(',')
            .map((productId) => ({ productId, name: 'x', price: { amount, currency: 'EUR' } }));
          resolve({ status: 200, headers: {}, body: Buffer.from(JSON.stringify({ items })) });
        };
        waiting.push({ request, answer });
      }),
  };
}

test('a price that was in flight while the catalogue changed is used once and not cached', async () => {
  const http = inventory();
  const prices = new PriceCache({ http, clock: new VirtualClock() }, { ttlMs: 60_000, timeoutMs: 2_000 });
  const first = prices.find(['tea'], asker);
  prices.invalidate(['tea']);
  http.waiting[0]!.answer(1);
  expect(await first).toEqual(new Map([['tea', { amount: 1, currency: 'EUR' }]]));
  const second = prices.find(['tea'], asker);
  http.waiting[1]!.answer(2);
  expect(await second).toEqual(new Map([['tea', { amount: 2, currency: 'EUR' }]]));
  expect(await prices.find(['tea'], asker)).toEqual(await second);
});

test("only what is not known is asked for, each product once, within the caller's deadline and our patience", async () => {
  const http = inventory();
  const clock = new VirtualClock();
  const prices = new PriceCache({ http, clock }, { ttlMs: 60_000, timeoutMs: 2_000 });
  const first = prices.find(['tea', 'mug', 'tea'], { deadline: clock.now() + 500 });
  http.waiting[0]!.answer(1);
  await first;
  const second = prices.find(['mug', 'pot'], { ...asker, traceparent: '00-a-b-01' });
  http.waiting[1]!.answer(1);
  expect([...(await second).keys()].sort()).toEqual(['mug', 'pot']);
  expect(http.waiting.map(({ request }) => request)).toEqual([
    expect.objectContaining({ service: 'inventory', path: '/products?ids=tea,mug', deadline: clock.now() + 500 }),
    expect.objectContaining({
      path: '/products?ids=pot',
      deadline: clock.now() + 2_000,
      headers: expect.objectContaining({ traceparent: '00-a-b-01' }),
    }),
  ]);
});
