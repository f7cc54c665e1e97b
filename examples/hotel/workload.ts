import { workload } from 'tradewind';
import { bank } from './bank.ts';

const ROOMS = ['101', '102', '103', '104', '105', '106'];

export default workload({
  async setUp({ post }) {
    for (const roomId of ROOMS) await post('/rooms', { roomId });
  },
  visits: {
    async guest({ id, post, random, sleep }) {
      const card = random.chance(0.3) ? 'expired' : 'visa';
      await post('/bookings', { bookingId: id, roomId: random.pick(ROOMS), card });
      if (random.chance(0.7)) return;
      await sleep(random.int(0, 30));
      await post(`/bookings/${id}/cancel`);
    },
  },
  away: '3d',
  checks: {
    'a guest pays once for a confirmed booking, and for no other': async ({ get, use }) => {
      const paid = await use(bank).paid();
      for (const { bookingId, status } of (await get('/bookings')).body.items) {
        const times = paid.filter((each) => each === bookingId).length;
        if (times !== (status === 'confirmed' ? 1 : 0)) return `${bookingId} is ${status}, and has ${times} charges`;
      }
      return true;
    },
  },
});
