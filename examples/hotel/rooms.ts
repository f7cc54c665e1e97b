import { aggregate, post, service } from 'tradewind';
import { rooms } from './contracts.ts';

const room = aggregate(rooms, 'room', {
  id: 'roomId',
  initial: { exists: false, taken: false },
  decide: {
    Add: (added, { exists }) => (exists ? [] : rooms.Added(added)),
    Hold: (hold, { exists, taken }) => (exists && !taken ? rooms.Held(hold) : rooms.Refused(hold)),
    // The runtime passes a compensation on only if its step was done.
    Release: (hold) => rooms.Released(hold),
  },
  evolve: {
    Added: (state) => ({ ...state, exists: true }),
    Held: (state) => ({ ...state, taken: true }),
    Released: (state) => ({ ...state, taken: false }),
  },
});

export default service(rooms, [room, post('/rooms', rooms.Add)]);
