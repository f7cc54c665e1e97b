import { aggregate, contract, get, id, post, saga, service, system, view, z } from 'tradewind';

const note = z.object({ noteId: id, seconds: z.int().default(0) });
const notes = contract('notes', { commands: { Write: note }, events: { Written: note } });
const stored = aggregate(notes, 'note', { id: 'noteId', initial: {}, decide: { Write: notes.Written }, evolve: {} });
const latest = view('latest', { from: [notes], row: note, key: 'noteId', on: { Written: (_, written) => written } });
const resting = saga(notes, 'rest', { input: note, id: 'noteId' }).wait(({ seconds }) => `${seconds}s`, {
  when: ({ seconds }) => seconds > 0,
});

const all = { roles: ['customer'], shared: true };
const parts = [
  stored,
  post('/notes', notes.Write, { ...all, takes: 'all', shows: 'all' }),
  get('/notes/{id}', latest, { ...all, shows: 'all' }),
  post('/rests', resting, { ...all, takes: 'all' }),
];

export default system('notes', {
  services: [service(notes, parts, { tenants: true })],
  tenants: true,
  platformRole: 'platform',
});
