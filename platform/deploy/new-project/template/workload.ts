import { workload } from 'tradewind';

const PEOPLE = ['ada', 'bob', 'cy'];

// Each seed of `tradewind simulate` plays these requests side by side, while processes crash and servers fail.
export default workload({
  async setUp({ post }) {
    for (const accountId of PEOPLE) await post('/accounts', { accountId, points: 100 });
  },
  visits: {
    async transfer({ post, random, sleep, id }) {
      const [from, to] = [random.pick(PEOPLE), random.pick([...PEOPLE, 'nobody'])];
      await post('/transfers', { transferId: id, from, to, points: random.int(1, 80) });
      if (random.chance(0.7)) return;
      await sleep(random.int(0, 30));
      await post(`/transfers/${id}/cancel`);
    },
  },
});
