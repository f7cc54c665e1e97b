import { aggregate, answer, post, service, view, z } from 'tradewind';
import { shows } from './contracts.ts';

export const show = aggregate(shows, 'show', {
  id: 'showId',
  initial: { isPlanned: false },
  decide: { Plan: shows.Planned },
  evolve: { Planned: () => ({ isPlanned: true }) },
});

const prices = view('prices', {
  from: [shows],
  row: z.object({ showId: z.string(), cents: z.int() }),
  key: 'showId',
  on: { Planned: (_, planned) => planned },
});

export default service(
  shows,
  [
    post('/shows', shows.Plan),
    answer(shows.Price, { uses: [prices], run: ({ showId }, { use }) => use(prices).get(showId) }),
    answer(shows.IsPlanned, show, (state) => state.isPlanned),
  ],
  { tenants: true },
);
