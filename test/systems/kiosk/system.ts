import { contract, id, invariant, post, saga, service, system, worker, workload, z } from 'tradewind';

// A kiosk that hands out goods, which it cannot take back, to buyers who may cancel at any time.

const sale = z.object({ saleId: id });
const kiosk = contract('kiosk', {
  commands: { HandOut: sale },
  events: { HandedOut: sale, Sold: sale, Dropped: sale },
});

const handOut = worker(kiosk.HandOut, {
  run: (data, { runtime }) => runtime.clock.sleep(200).then(() => kiosk.HandedOut(data)),
});

const selling = saga(kiosk, 'sale', { input: sale, id: 'saleId', confirmed: kiosk.Sold, cancelled: kiosk.Dropped })
  .wait('1s')
  .step(kiosk.HandOut, { done: kiosk.HandedOut, pivot: true });

export default system('kiosk', {
  services: [service(kiosk, [handOut, post('/sales', selling), post('/sales/{id}/cancel', selling.cancel)])],
  invariants: [
    invariant('goods are handed out only if they are sold', {
      from: [kiosk],
      key: 'saleId',
      initial: 0,
      on: { HandedOut: (sum) => sum + 1, Sold: (sum) => sum - 1 },
      holds: (sum) => sum === 0,
    }),
  ],
  workload: workload({
    visits: {
      async buyer({ id: saleId, post, random, sleep }) {
        await post('/sales', { saleId });
        await sleep(random.int(500, 2_000));
        await post(`/sales/${saleId}/cancel`);
      },
    },
  }),
});
