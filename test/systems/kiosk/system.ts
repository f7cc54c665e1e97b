import { contract, id, invariant, post, saga, service, system, webhook, worker, workload, z } from 'tradewind';

// A kiosk that hands out goods, which it cannot take back, to buyers who may cancel at any time. Some pay before they order.

const sale = z.object({ saleId: id });
const kiosk = contract('kiosk', {
  commands: { HandOut: sale },
  events: { Paid: sale, HandedOut: sale, Sold: sale, Dropped: sale.extend({ reason: z.string() }) },
});

const PATH = '/webhooks/till';
const payments = webhook(kiosk, 'till', {
  path: PATH,
  headers: [],
  verify: ({ body }) => sale.parse(JSON.parse(body.toString())),
  id: ({ saleId }) => saleId,
  key: 'saleId',
  handle: kiosk.Paid,
});

const handOut = worker(kiosk.HandOut, {
  run: (data, { runtime }) => runtime.clock.sleep(200).then(() => kiosk.HandedOut(data)),
});

const selling = saga(kiosk, 'sale', {
  input: sale,
  id: 'saleId',
  confirmed: kiosk.Sold,
  cancelled: (input, { reason }) => kiosk.Dropped({ ...input, reason }),
})
  .waitFor(kiosk.Paid, { key: 'saleId', timeout: '1d' })
  .wait('1s')
  .step(kiosk.HandOut, { done: kiosk.HandedOut, pivot: true });

export default system('kiosk', {
  services: [service(kiosk, [payments, handOut, post('/sales', selling), post('/sales/{id}/cancel', selling.cancel)])],
  invariants: [
    invariant('goods are handed out only if they are sold', {
      from: [kiosk],
      key: 'saleId',
      initial: 0,
      on: { HandedOut: (sum) => sum + 1, Sold: (sum) => sum - 1 },
      holds: (sum) => sum === 0,
    }),
    invariant('no sale waits in vain for a payment that was made', {
      from: [kiosk],
      key: 'saleId',
      initial: { isPaid: false, hasTimedOut: false },
      on: {
        Paid: (state) => ({ ...state, isPaid: !state.hasTimedOut }),
        Dropped: (state, { reason }) => ({ ...state, hasTimedOut: reason === 'step-timed-out' }),
      },
      holds: ({ isPaid, hasTimedOut }) => !(isPaid && hasTimedOut),
    }),
  ],
  workload: workload({
    visits: {
      async buyer({ id: saleId, post, random, sleep }) {
        await post(PATH, { saleId });
        await sleep(random.int(0, 3_000));
        await post('/sales', { saleId });
        await sleep(random.int(500, 2_000));
        if (random.chance(0.5)) await post(`/sales/${saleId}/cancel`);
      },
    },
  }),
});
