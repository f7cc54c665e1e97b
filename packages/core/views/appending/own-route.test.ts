import { afterEach, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, route, service, view, z } from 'tradewind';
import { SystemTestBed } from '../../../../test/harness/system-test-bed.ts';
import { delayCommits } from '../conformance/test-bed.ts';
import { viewStore } from '../store/declared-port.ts';
import type { ViewStore } from '../store/port.ts';

const note = z.object({ diaryId: id, text: z.string() });
const diaries = contract('diaries', { commands: { Note: note }, events: { Noted: note } });
const diary = aggregate(diaries, 'diary', { id: 'diaryId', initial: {}, decide: { Note: diaries.Noted }, evolve: {} });
const notes = view('notes', {
  from: [diaries],
  row: note,
  key: 'diaryId',
  appends: true,
  on: { Noted: (_, data) => data },
});
const declared = service(diaries, [
  get('/notes', notes),
  route('POST', '/notes', {
    uses: [diary, notes],
    body: note,
    answers: { 201: note },
    write: ({ body }) => diaries.Note(body),
    answer: (_, { body }) => ({ status: 201, body }),
    read: () => undefined,
  }),
]);

const bed = new SystemTestBed();
const slowDown = delayCommits(() => bed.clock.sleep(200));
afterEach(() => bed.stop());

test('a route whose read returns nothing answers once a view that appends has the write', async () => {
  const replica = await bed.start(declared, {
    ports: ({ adapters }) => ({ adapters: new Map([[viewStore, slowDown(adapters?.get(viewStore) as ViewStore)]]) }),
  });
  await bed.clock.sleep(10_000);
  const body = { diaryId: 'd1', text: 'Dear diary' };
  expect(await bed.request(replica, 'POST /notes', { body })).toMatchObject({ status: 201 });
  expect((await bed.request(replica, 'GET /notes')).body).toEqual({ items: [body] });
  expect(bed.warnings).toEqual([]);
});
