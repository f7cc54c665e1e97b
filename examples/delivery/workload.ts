import { workload, type Visitor } from 'tradewind';
import { bank } from './billing.ts';

const COURIERS = ['kim', 'lee'].map((customer) => ({ customer, roles: ['courier'] }));
const luigi = { customer: 'luigi', roles: ['restaurant'] };
const ada = { customer: 'ada' };

async function playCouriers({ get, post, random, sleep }: Visitor, order: string): Promise<void> {
  for (const courier of COURIERS) {
    await sleep(random.pick(['3s', '30s'] as const));
    const offer = await get(order, courier);
    if (offer.body?.address) throw new Error(`${courier.customer} sees the address before taking the order`);
    const isTaking = random.chance(0.6);
    const reply = await post(`${order}/${isTaking ? 'take' : 'pass'}`, {}, courier);
    if (!isTaking || reply.status !== 202) continue;

    await sleep(random.pick(['3s', '3s', '2h'] as const));
    const photo = await post(`${order}/photos`, { type: 'image/png', bytes: 1_000 }, courier);
    if (photo.status === 201) await post(`${order}/deliver`, { photoId: photo.body.photoId }, courier);
    return;
  }
}

// The longer sleeps are as long as the deadlines, so that replies race them.
export default workload({
  async setUp({ send }) {
    for (const courier of COURIERS) await send('PUT', '/position', { lat: 52.5, lng: 13.4 }, courier);
  },
  visits: {
    async order(visit) {
      const { post, random, sleep } = visit;
      const card = random.chance(0.1) ? 'expired' : 'visa';
      const placed = await post('/orders', { dish: 'pizza', address: '1 Canal Street', card }, ada);
      const order = `/orders/${placed.body.id}`;
      await sleep(random.pick(['3s', '3s', '1m'] as const));
      if (random.chance(0.1)) await post(`${order}/decline`, {}, luigi);
      else await post(`${order}/accept`, { minutes: 20 }, luigi);
      if (random.chance(0.2)) await post(`${order}/cancel`, {}, ada);

      await playCouriers(visit, order);
    },
  },
  checks: {
    'the bank has one payment for each delivery': async ({ get, use }) => {
      const { items } = (await get('/orders', ada)).body as { items: { orderId: string; status: string }[] };
      const delivered = items.filter(({ status }) => status === 'delivered').map(({ orderId }) => orderId);
      const paid = await use(bank).paidOrders();
      return paid.sort().join() === delivered.sort().join() || `paid: ${paid.join()}; delivered: ${delivered.join()}`;
    },
  },
});
