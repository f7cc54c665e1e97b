// The club with a visit that stays for a year.
import { system, workload } from 'tradewind';
import club from './system.ts';

export default system('club', {
  ...club,
  workload: workload({
    count: 1,
    visits: {
      async member({ id, post, sleep }) {
        await sleep('30d');
        await post('/members', { memberId: id });
        await sleep('364d');
      },
    },
  }),
});
