import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { SubscribeOptions } from '@tradewind/log/port.ts';
import { aggregate, contract, get, id, personal, post, saga, service, z } from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import type { ServicePorts } from '../services/runtime/service-ports.ts';
import { SharedCommits } from './runtime/shared-commits/shared-commits.ts';

const note = z.object({ noteId: id });
const noted = note.extend({ after: z.int() });
const pads = contract('pads', {
  commands: { Jot: note, First: note, Other: note, Second: note },
  events: { Jotted: noted, Done: note },
});

const jot = ({ noteId }: { noteId: string }, notes: string[]) => pads.Jotted({ noteId, after: notes.length });
const pad = aggregate(pads, 'pad', {
  id: 'noteId',
  initial: [] as string[],
  decide: { Jot: jot, First: jot, Second: jot },
  evolve: { Jotted: (notes, { noteId }) => [...notes, noteId] },
});
const other = aggregate(pads, 'other', { id: 'noteId', initial: {}, decide: { Other: pads.Done }, evolve: {} });
const input = note.extend({ runId: id });
const once = saga(pads, 'once', { input, id: 'runId' }).step(pads.First, { done: pads.Jotted, mayStay: true });
const together = saga(pads, 'together', { input, id: 'runId' })
  .step(pads.First, { done: pads.Jotted, mayStay: true })
  .step(pads.Other, { done: pads.Done, alongside: true, mayStay: true })
  .step(pads.Second, { done: pads.Jotted, alongside: true, mayStay: true });
const routes = [
  post('/notes', pads.Jot),
  post('/once', once),
  post('/together', together),
  get('/together/{id}', together),
];
const declared = service(pads, [pad, other, ...routes]);

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const startSharing = (more: (real: ServicePorts) => Partial<ServicePorts>) =>
  bed.start(declared, { ports: (real) => ({ sharedCommits: new SharedCommits(bed.clock), ...more(real) }) });

test('no step is decided on the state of one that was left out of the commit', async () => {
  const own = await startSharing(({ store }) => ({
    store: store && {
      ...store,
      load: async (wanted) => (await bed.clock.sleep(wanted[0]?.stream === 'other-n' ? 600 : 0), store.load(wanted)),
    },
  }));
  const rival = await bed.start(declared);
  const body = { noteId: 'n' };
  const jotOnBoth = async () => {
    for (const replica of [own, rival]) await bed.request(replica, 'POST /notes', { body });
  };
  await jotOnBoth();
  // This commit is refused, so the pad is left out of the next ones for a second. That ends between its two commands.
  await bed.request(own, 'POST /once', { body: { ...body, runId: 'a' } });
  await bed.clock.sleep(300);
  await jotOnBoth();
  await bed.clock.sleep(300);
  await bed.request(own, 'POST /together', { body: { ...body, runId: 'b' } });
  expect(await ending(bed, own, '/together/b')).toMatchObject({ outcome: 'confirmed' });
  await jotOnBoth();
  const jotted = bed.stored('pads').filter(({ subject }) => subject === 'pad-n');
  expect(jotted.map(({ data }) => (data as { after: number }).after)).toEqual(jotted.map((_, at) => at));
  expect(jotted.filter((event) => 'taken' in event && event.causationid.includes(':second:'))).toEqual([]);
  await expectLedgerToHold(bed, declared);
});

test('an answer that one saga has taken is still urgent to another', async () => {
  const subscriptions: SubscribeOptions[] = [];
  const own = await startSharing(({ log }) => ({
    log: log && {
      ...log,
      subscribe: (options, handle) => (subscriptions.push(options), log.subscribe(options, handle)),
    },
  }));
  await bed.request(own, 'POST /once', { body: { noteId: 'n', runId: 'a' } });
  const answer = bed.stored('pads').find(({ subject }) => subject === 'pad-n')!;
  expect(answer).toMatchObject({ taken: true });
  expect(subscriptions.filter(({ isUrgent }) => isUrgent?.(answer)).map(({ group }) => group)).toEqual([
    'pads.together',
  ]);
});

test('an aggregate sees the placeholder of an erased person in a shared commit too', async () => {
  const named = z.object({ guestId: id, name: personal(z.string(), { subject: 'guestId' }) });
  const desk = contract('desk', { commands: { Greet: named }, events: { Greeted: z.object({ guestId: id }) } });
  const seen: string[] = [];
  const guest = aggregate(desk, 'guest', {
    id: 'guestId',
    initial: {},
    decide: { Greet: ({ guestId, name }) => (seen.push(name), desk.Greeted({ guestId })) },
    evolve: {},
  });
  const visit = saga(desk, 'visit', { input: z.object({ visitId: id }), id: 'visitId' }).step(desk.Greet, {
    data: () => ({ guestId: 'g', name: 'Ada' }),
    done: desk.Greeted,
    mayStay: true,
  });
  const replica = await bed.start(service(desk, [guest, post('/visits', visit)]), {
    ports: () => ({ sharedCommits: new SharedCommits(bed.clock) }),
  });
  const arrive = (visitId: string) => bed.request(replica, 'POST /visits', { body: { visitId } });
  await arrive('first');
  await bed.request(replica, 'POST /personal-data/desk/erasures', { body: { subject: 'g' } });
  await bed.clock.sleep(6_000);
  await arrive('second');
  expect(seen).toEqual(['Ada', '[erased]']);
  expect(bed.stored('desk').filter((event) => 'taken' in event)).toHaveLength(2);
});

test('an event, the saga that it starts, and the steps of that saga are one commit', async () => {
  const follow = saga(pads, 'follow', { input: note, id: 'noteId' })
    .startOn(pads.Jotted, ({ noteId }) => ({ noteId }))
    .step(pads.Other, { done: pads.Done, mayStay: true });
  const following = service(pads, [pad, other, follow, post('/notes', pads.Jot), get('/follows/{id}', follow)]);
  const commits: string[][] = [];
  const sharedCommits = new SharedCommits(bed.clock, {
    sending: (steps) => commits.push(steps.flatMap(({ writes }) => writes.map(({ stream }) => stream))),
  });
  const own = await bed.start(following, { ports: () => ({ sharedCommits }) });
  for (const noteId of ['a', 'b']) {
    await bed.request(own, 'POST /notes', { body: { noteId } });
    await bed.clock.sleep(300);
  }
  // The first saga starts from the log, which is not yet known to flow.
  expect(commits).toEqual([
    ['follow-a', 'other-a', 'follow-a'],
    ['pad-b', 'follow-b', 'other-b', 'follow-b'],
  ]);
  expect(await ending(bed, own, '/follows/b')).toMatchObject({ outcome: 'confirmed' });
  await expectLedgerToHold(bed, following);
});
