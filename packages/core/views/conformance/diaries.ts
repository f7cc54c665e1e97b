import { aggregate, contract, get, id, personal, post, service, system, view, z } from 'tradewind';

// A system with tenants, whose views append. Several writers share a diary, and each writer's notes are a stream.

const note = z.object({
  writerId: id,
  diary: z.string(),
  number: z.int(),
  text: personal(z.string(), { subject: 'writerId' }),
});
const diaries = contract('diaries', { commands: { Note: note }, events: { Noted: note } });

const writer = aggregate(diaries, 'writer', {
  id: 'writerId',
  initial: {},
  decide: { Note: diaries.Noted },
  evolve: {},
});
const notes = view('notes', {
  from: [diaries],
  row: note,
  key: 'diary',
  appends: true,
  on: { Noted: (_, data) => data },
});
const numbers = view('numbers', {
  from: [diaries],
  row: note.omit({ text: true }),
  key: 'diary',
  appends: true,
  on: { Noted: (_, { writerId, diary, number }) => ({ writerId, diary, number }) },
});

const parts = [writer, post('/notes', diaries.Note), get('/notes', notes), get('/numbers', numbers)];
const services = [service(diaries, parts, { tenants: true })];

export default { ...system('diaries', { services, tenants: true, platformRole: 'platform' }), services };
