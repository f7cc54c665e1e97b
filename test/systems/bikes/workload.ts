import { workload } from 'tradewind';

export const visitors = workload({
  count: 20,
  visits: {
    async rider({ id, post, random }) {
      await post('/rentals', { rentalId: id, bikeId: random.pick(['red', 'green', 'blue']) });
    },
  },
});
