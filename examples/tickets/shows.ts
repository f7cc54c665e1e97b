import { aggregate, answer, get, id, post, service, view, z } from 'tradewind';
import { announcement, shows, venues } from './contracts.ts';

const show = aggregate(shows, 'show', {
  id: 'showId',
  initial: { title: '', startsAt: '', price: 0, taken: new Array<number>() },
  decide: {
    Announce: (announced, { startsAt }) => (startsAt ? [] : shows.Announced(announced)),
    Hold: (hold, { startsAt, price, taken }, { now }) =>
      Date.parse(startsAt) > now && !taken.includes(hold.seat)
        ? shows.Held({ ...hold, startsAt, price })
        : shows.Refused(hold),
    Release: shows.Released,
  },
  evolve: {
    Announced: (state, { title, startsAt, price }) => ({ ...state, title, startsAt, price }),
    Held: (state, { seat }) => ({ ...state, taken: [...state.taken, seat] }),
    Released: (state, { seat }) => ({ ...state, taken: state.taken.filter((each) => each !== seat) }),
  },
});

const programme = view('programme', {
  from: [shows],
  row: announcement,
  key: 'showId',
  sort: ['startsAt', 'price'],
  search: ['title'],
  on: { Announced: (_, announced) => announced },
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

const everybody = { roles: ['customer', 'organiser', 'operator'], shared: true, shows: 'all' } as const;

export default service(
  shows,
  [
    show,
    post('/shows', shows.Announce, { ...everybody, roles: ['organiser', 'operator'], takes: 'all' }),
    get('/shows', programme, everybody),
    get('/shows/{showId}/seats', seats, everybody),
    answer(shows.Title, show, ({ title }) => title),
  ],
  venues,
);
