import { workload } from 'tradewind';
import { bank, mail, sign } from './ports.ts';

const HOUR_MS = 3_600_000;
/** A simulation begins on January 1, 2026. */
const SHOWS = [
  { showId: 'opera', title: 'La Bohème', startsAt: '2026-01-03T19:00:00Z', price: 4_000 },
  { showId: 'jazz', title: 'Late Jazz', startsAt: '2026-01-04T21:00:00Z', price: 1_500 },
  { showId: 'rehearsal', title: 'Open rehearsal', startsAt: '2026-01-02T18:00:00Z', price: 0 },
];
const CARDS = ['visa', 'visa', 'visa', 'low', 'expired'];
const NAMES = ['Ada', 'Grace', 'Edsger', 'Barbara'];

const ORGANISER = { customer: 'olga', roles: ['organiser'] };

type Get = (path: string, as?: typeof ORGANISER) => Promise<{ body: ReturnType<typeof JSON.parse> }>;

const sum = (amounts: number[]) => amounts.reduce((total, each) => total + each, 0);

/** Lists all orders, each with the show of each seat that it has bought. */
async function ordersOf(get: Get) {
  const orders = [];
  for (const { orderId, status } of (await get('/orders')).body.items) {
    const seats: { showId: string }[] =
      status === 'confirmed' ? (await get(`/orders/${orderId}`, ORGANISER)).body.input.seats : [];
    orders.push({ orderId, bought: seats.flatMap((seat) => SHOWS.filter(({ showId }) => showId === seat.showId)) });
  }
  return orders;
}

export default workload({
  async setUp({ post }) {
    for (const show of SHOWS) await post('/shows', show, ORGANISER);
  },
  visits: {
    async buyer({ id, post, random, sleep }) {
      const pickSeat = () => ({ showId: random.pick(SHOWS).showId, seat: random.int(1, 8) });
      const seats = Array.from({ length: random.int(1, 4) }, pickSeat);
      // Some buyers want the same address, and take one of their own if they do not get it, or later.
      const [name, email] = [random.pick(NAMES), `${id}@example.com`];
      const { status } = await post('/customers', { name, email: `${name}@example.com` }, { customer: id });
      if (status === 409) await post('/customers', { name, email }, { customer: id });
      await post('/orders', { orderId: id, seats, card: random.pick(CARDS) }, { customer: id });
      if (random.chance(0.3)) await post(`/customers/${id}/email`, { email }, { customer: id });
      if (random.chance(0.3)) await post(`/customers/${id}/name`, { name: random.pick(NAMES) }, { customer: id });
      if (random.chance(0.7)) return;
      await sleep(random.int(0, 40));
      await post(`/orders/${id}/cancel`, undefined, { customer: id });
    },
    async member({ id, post, deliver, random, sleep, tenant }) {
      // One member in 500 stays for a year, which is slow to play. The customer's id tells the check what is owed.
      const months = random.chance(0.002) ? 12 : Number(random.chance(0.02));
      const card = random.pick(CARDS);
      const customer = `${id}-owes-${card === 'expired' ? 0 : months + 1}`;
      await post('/subscriptions', { card }, { customer });
      await sleep(`${months * 31 + 1}d`);
      const notice = JSON.stringify({ noticeId: id, venue: tenant, customerId: customer });
      if (random.chance(0.5)) await post(`/subscriptions/${customer}/end`, undefined, { customer });
      else await deliver('/webhooks/card-blocked', notice, { 'Bank-Signature': sign(notice) });
    },
  },
  checks: {
    'an order pays for its seats if it is confirmed, and each show gets what it has earned': async ({
      get,
      use,
      tenant,
    }) => {
      const [orders, statement] = [await ordersOf(get), await use(bank).statement(tenant)];
      const booked = (id: string) => sum(statement.filter(({ account }) => account === id).map(({ amount }) => amount));
      const sold = orders.flatMap(({ bought }) => bought);
      const unordered = statement.filter(
        ({ account }) => account.startsWith('buyer-') && !orders.some(({ orderId }) => orderId === account),
      );
      const owed = [
        ...orders.map(({ orderId, bought }) => ({ id: orderId, amount: sum(bought.map(({ price }) => price)) })),
        ...unordered.map(({ account }) => ({ id: account, amount: 0 })),
        ...SHOWS.map((show) => ({ id: show.showId, amount: show.price * sold.filter((each) => each === show).length })),
      ];
      const wrong = owed.find(({ id, amount }) => booked(id) !== amount);
      return !wrong || `${wrong.id} has ${booked(wrong.id)} at the bank, and not ${wrong.amount}`;
    },
    'a buyer gets one receipt, and one reminder a day before each show': async ({ get, use, tenant }) => {
      const sent = await use(mail).sent();
      for (const { orderId, bought } of await ordersOf(get)) {
        const own = sent.filter(({ to }) => to === `${orderId}@${tenant}`);
        const shows = [...new Set(bought)];
        const isReminded = ({ title, startsAt }: (typeof SHOWS)[number]) =>
          own.some(
            ({ text, at }) =>
              text.startsWith(title) && Math.abs(Date.parse(startsAt) - 24 * HOUR_MS - at) < HOUR_MS / 4,
          );
        if (own.length !== shows.length + Math.sign(shows.length) || !shows.every(isReminded))
          return `${orderId} got ${JSON.stringify(own)}`;
      }
      return true;
    },
    'a member pays once for each month begun, and an expired card is tried three times': async ({ use, tenant }) => {
      const fees = (await use(bank).statement(tenant)).filter(({ account }) => account.includes('-owes-'));
      for (const [customer, own] of Map.groupBy(fees, ({ account }) => account.split('.')[1] ?? '')) {
        const [owed, paid] = [Number(customer.split('-').at(-1)), own.filter(({ isDeclined }) => !isDeclined).length];
        if (paid !== owed || (owed === 0 && own.length !== 3))
          return `${customer} has paid ${paid} times in ${own.length} tries`;
      }
      return true;
    },
  },
});
