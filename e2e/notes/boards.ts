import { aggregate, contract, get, id, post, service, system, view, z } from 'tradewind';

const note = z.object({ noteId: id, reader: id, round: z.int() });
const notes = contract('notes', { commands: { Write: note }, events: { Written: note } });
const stored = aggregate(notes, 'note', { id: 'noteId', initial: {}, decide: { Write: notes.Written }, evolve: {} });
const latest = view('latest', {
  from: [notes],
  row: note,
  key: 'noteId',
  by: ['reader'],
  on: { Written: (_, written) => written },
});

export default system('notes', {
  services: [
    service(notes, [
      stored,
      post('/notes', notes.Write),
      get('/notes', latest, { owner: 'reader', shows: 'all' }),
      get('/boards/{reader}', latest, { roles: [], shared: true, shows: 'all' }),
    ]),
  ],
});
