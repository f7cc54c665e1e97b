import { aggregate, contract, get, id, post, route, service, textLine, view, z } from 'tradewind';
import { PAGE } from './page.ts';

const written = z.object({ noteId: id, userId: id, text: textLine(200) });
const notes = contract('notes', { commands: { Write: written }, events: { Written: written } });

const note = aggregate(notes, 'note', {
  id: 'noteId',
  initial: { userId: '', text: '' },
  decide: { Write: notes.Written },
  evolve: { Written: (_, { userId, text }) => ({ userId, text }) },
});

const list = view('list', {
  from: [notes],
  row: written,
  key: 'noteId',
  by: ['userId'],
  on: { Written: (_, data) => data },
});

export default service(notes, [
  note,
  post('/notes', notes.Write, { owner: 'userId', takes: ['text'], shows: ['text'] }),
  get('/notes', list, { owner: 'userId', shows: ['noteId', 'text'] }),
  get('/notes/{noteId}', note, { owner: 'userId', shows: ['text'] }),
  route('GET', '/', {
    roles: [],
    answers: { 200: { body: z.string(), text: 'text/html' } },
    read: () => ({ status: 200, headers: { 'content-type': 'text/html; charset=utf-8' }, body: PAGE }),
  }),
]);
