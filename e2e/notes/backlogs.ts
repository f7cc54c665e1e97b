import { appendFileSync, existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { aggregate, contract, get, id, on, post, RetryAfter, saga, service, system, worker, z } from 'tradewind';

// The system of the experiment `backlogs`. Each call leaves a line in a file of the project's folder.

const folder = process.env.CALLS_FOLDER;
const note = (file: string, line: string) => appendFileSync(`${folder}/${file}.calls`, `${line}\n`);
const job = z.object({ jobId: id, owner: id.default('nobody'), text: z.string().default('') });

const price = z.object({ productId: id, cents: z.int() });
const catalog = contract('catalog', { commands: { SetPrice: price }, events: { PriceSet: price } });
const product = aggregate(catalog, 'product', {
  id: 'productId',
  initial: {},
  evolve: { PriceSet: (state) => state },
  decide: { SetPrice: (data) => catalog.PriceSet(data) },
});
const failed = new Set<string>();
const publish = on(catalog.PriceSet).run(
  async ({ productId, cents }) => {
    await sleep(50);
    if (cents === 100 && !failed.has(productId) && failed.add(productId)) throw new Error('The market answers 503.');
    note('prices', `${productId} ${cents}`);
  },
  { limits: { each: { by: 'productId', atOnce: 1 } } },
);

const office = contract('office', {
  commands: { Deliver: job, Send: job, Store: job, Render: job },
  events: { Done: job.pick({ jobId: true }) },
});
const deliver = worker(office.Deliver, {
  async run({ jobId, owner }) {
    await sleep(500);
    if (owner === 'throttled' && existsSync(`${folder}/trouble`)) throw new RetryAfter('5s');
    note('notices', jobId);
    return office.Done({ jobId });
  },
});
const send = worker(office.Send, {
  limits: { perSecond: 2 },
  run: ({ jobId }) => (note('mails', jobId), office.Done({ jobId })),
});
const store = worker(office.Store, { run: ({ jobId }) => office.Done({ jobId }) });
const render = worker(office.Render, {
  deadline: '2m',
  async run({ jobId }, { signal }) {
    note('reports', jobId);
    await sleep(existsSync(`${folder}/trouble`) ? 25_000 : 0, undefined, { signal });
    return office.Done({ jobId });
  },
});
const jobs = (['Deliver', 'Send', 'Store', 'Render'] as const).map((name) => {
  const flow = saga(office, name.toLowerCase(), { input: job, id: 'jobId' });
  return post(`/${name.toLowerCase()}`, flow.step(office[name], { done: office.Done, mayStay: true }));
});

const order = z.object({ orderId: id, card: id });
const shop = contract('shop', {
  commands: { Hold: order, Release: order, Charge: order },
  events: { Held: order, Released: order, Charged: order },
});
const tills = [
  worker(shop.Hold, { run: (data) => shop.Held(data) }),
  worker(shop.Release, { run: (data) => (note('releases', data.orderId), shop.Released(data)) }),
  worker(shop.Charge, {
    run(data) {
      if (data.card === 'barred' && existsSync(`${folder}/trouble`)) throw new RetryAfter('5s', { effect: 'none' });
      note('charges', data.orderId);
      return shop.Charged(data);
    },
  }),
];
const checkout = saga(shop, 'checkout', { input: order, id: 'orderId' })
  .step(shop.Hold, { done: shop.Held })
  .undo(shop.Release, { done: shop.Released })
  .step(shop.Charge, { done: shop.Charged, timeout: '15s', attempts: 1, mayStay: true });

export default system('store', {
  services: [
    service(catalog, [product, publish, post('/prices', catalog.SetPrice)]),
    service(office, [deliver, send, store, render, ...jobs]),
    service(shop, [...tills, post('/orders', checkout), get('/orders/{id}', checkout)]),
  ],
});
