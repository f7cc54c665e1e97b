import { aggregate, get, id, post, service, view, z } from 'tradewind';
import { shows, venues } from './contracts.ts';

const show = aggregate(shows, 'show', {
  id: 'showId',
  initial: { startsAt: '', price: 0, taken: new Array<number>() },
  decide: {
    Announce: (announced, { startsAt }) => (startsAt ? [] : shows.Announced(announced)),
    Hold: (hold, { startsAt, price, taken }, { now }) =>
      Date.parse(startsAt) > now && !taken.includes(hold.seat)
        ? shows.Held({ ...hold, startsAt, price })
        : shows.Refused(hold),
    Release: shows.Released,
  },
  evolve: {
    Announced: (state, { startsAt, price }) => ({ ...state, startsAt, price }),
    Held: (state, { seat }) => ({ ...state, taken: [...state.taken, seat] }),
    Released: (state, { seat }) => ({ ...state, taken: state.taken.filter((each) => each !== seat) }),
  },
});

const seats = view('seats', {
  from: [shows],
  row: z.object({ showId: id, taken: z.array(z.int()) }),
  key: 'showId',
  on: {
    Announced: (_, { showId }) => ({ showId, taken: [] }),
    Held: (row, { seat }) => row && { ...row, taken: [...row.taken, seat] },
    Released: (row, { seat }) => row && { ...row, taken: row.taken.filter((each) => each !== seat) },
  },
});

export default service(
  shows,
  [
    show,
    post('/shows', shows.Announce, { roles: ['organiser', 'operator'] }),
    get('/shows/{showId}/seats', seats, { roles: ['customer', 'organiser', 'operator'], shared: true }),
  ],
  venues,
);
