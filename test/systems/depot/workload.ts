import { workload } from 'tradewind';

export default workload({
  count: 12,
  visits: {
    async buyer({ id, post, random, sleep }) {
      const crates = Array.from({ length: random.int(1, 4) }, (_, at) => ({ crateId: `${id}-${at}` }));
      if (random.chance(0.3)) crates.splice(random.int(0, crates.length), 0, { crateId: 'rare' });
      const heavy = Array.from({ length: random.int(0, 3) }, () => random.chance(0.1));
      const bill = { total: random.pick([0, 20, 20]), declines: random.pick([0, 0, 1, 3]) };
      await post('/orders', { orderId: id, crates, heavy, ...bill });
      await sleep(random.pick([0, 20, 400, 2_500]));
      if (random.chance(0.25)) await post(`/orders/${id}/cancel`);
      else if (random.chance(0.6)) await post('/judgements', { orderId: id, accepts: random.chance(0.7) });
    },
  },
});
