import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  aggregate,
  contract,
  get,
  id,
  on,
  post,
  RetryAfter,
  saga,
  service,
  settings,
  system,
  view,
  worker,
  z,
} from 'tradewind';

const parcel = z.object({ parcelId: id });
const tariff = z.object({ zoneId: id, cents: z.int() });

const depot = contract('depot', {
  commands: { SetTariff: tariff, Pay: parcel, Ship: parcel },
  events: { TariffSet: tariff, Paid: parcel, HandedIn: parcel, Shipped: parcel, Delivered: parcel },
});

const carrier = settings({ CARRIER: z.enum(['open', 'closed']), TARIFFS_FILE: z.string() });

const zone = aggregate(depot, 'zone', {
  id: 'zoneId',
  initial: {},
  decide: { SetTariff: depot.TariffSet },
  evolve: {},
});

const payment = aggregate(depot, 'payment', { id: 'parcelId', initial: {}, decide: { Pay: depot.Paid }, evolve: {} });

const announce = on(depot.TariffSet, { name: 'announce' }).run(
  ({ cents }, { use }) => appendFileSync(use(carrier).TARIFFS_FILE, `${cents}\n`),
  { uses: [carrier], limits: { each: { by: 'zoneId', atOnce: 1 } } },
);

/** It declares no order. A higher tariff takes longer. */
const archive = on(depot.TariffSet, { name: 'archive' }).run(
  async ({ cents }, { use }) => {
    await sleep(cents);
    appendFileSync(`${use(carrier).TARIFFS_FILE}.archive`, `${cents}\n`);
  },
  { uses: [carrier] },
);

const ship = worker(depot.Ship, {
  uses: [carrier],
  run(data, { use }) {
    if (use(carrier).CARRIER === 'closed') throw new RetryAfter('1h', { effect: 'none' });
    return depot.Shipped(data);
  },
});

const delivery = saga(depot, 'delivery', {
  input: parcel,
  id: 'parcelId',
  started: depot.HandedIn,
  confirmed: depot.Delivered,
})
  .waitFor(depot.Paid, { key: 'parcelId', timeout: '1d', early: true })
  .step(depot.Ship, { done: depot.Shipped, pivot: true });

const parcels = view('parcels', {
  from: [depot],
  row: parcel.extend({ status: z.string() }),
  key: 'parcelId',
  on: {
    HandedIn: (_, { parcelId }) => ({ parcelId, status: 'handed-in' }),
    Delivered: (row) => row && { ...row, status: 'delivered' },
  },
});

const routes = [
  post('/tariffs', depot.SetTariff),
  post('/payments', depot.Pay),
  post('/parcels', delivery),
  get('/parcels', parcels),
];

export default system('depot', { services: [service(depot, [zone, payment, announce, archive, ship, ...routes])] });
