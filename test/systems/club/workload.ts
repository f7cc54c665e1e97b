import { workload } from 'tradewind';
import { mail } from './system.ts';

export default workload({
  visits: {
    async member({ id, post, random, sleep }) {
      await post('/members', { memberId: id });
      await sleep(random.pick([0, 500, '2d', '35d'] as const));
      if (random.chance(0.7)) await post(`/members/${id}/leave`);
    },
  },
  checks: {
    'no member gets two letters': async ({ use }) => {
      const sent = await use(mail).sent();
      return new Set(sent).size === sent.length;
    },
  },
});
