import { aggregate, contract, get, personal, post, Refusal, saga, service, system, view, z } from 'tradewind';

// A system for the tests of `embed`, with owners and a personal field.

const room = z.object({ roomId: z.string() });
const hold = room.extend({ stayId: z.string(), guestId: z.string() });
const request = hold.extend({ name: personal(z.string().min(1), { subject: 'guestId' }) });

export const rooms = contract('rooms', { commands: { Add: room, Hold: hold }, events: { Added: room, Held: hold } });
const stays = contract('stays', { events: { Requested: hold, Confirmed: hold } });

const roomState = aggregate(rooms, 'room', {
  id: 'roomId',
  initial: { exists: false },
  decide: {
    Add(added, { exists }) {
      if (exists) throw new Refusal('room-exists', 'This room exists.');
      return rooms.Added(added);
    },
    Hold: (held) => rooms.Held(held),
  },
  evolve: { Added: () => ({ exists: true }) },
});

export const stay = saga(stays, 'stay', {
  input: request,
  id: 'stayId',
  started: ({ stayId, roomId, guestId }) => stays.Requested({ stayId, roomId, guestId }),
  confirmed: ({ stayId, roomId, guestId }) => stays.Confirmed({ stayId, roomId, guestId }),
}).step(rooms.Hold, { done: rooms.Held, timeout: '1s', attempts: 3, mayStay: true });

export const status = view('status', {
  from: [stays],
  row: hold.extend({ by: z.string(), confirmed: z.boolean() }),
  key: 'stayId',
  by: ['guestId', 'roomId'],
  on: {
    Requested: (_, event, { by }) => ({ ...event, by, confirmed: false }),
    Confirmed: (row) => row && { ...row, confirmed: true },
  },
});

const owner = 'guestId';

export default system('inn', {
  services: [
    service(rooms, [roomState, post('/rooms', rooms.Add)]),
    service(stays, [
      post('/rooms/{roomId}/stays', stay, { owner, takes: 'all' }),
      post('/stays/{stayId}/cancel', stay.cancel, { owner }),
      get('/stays/{stayId}/progress', stay, { owner, shows: 'all' }),
      get('/stays', status, { owner, shows: 'all' }),
      get('/stays/{stayId}', status, { owner, shows: 'all' }),
    ]),
  ],
});
