import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, post, Refusal, saga, service, worker, z } from 'tradewind';
import { ending } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { warningsIn, type DeclaredService } from '../services/service.ts';

const vote = z.object({ pollId: id, voter: id, note: z.unknown().optional() });
const polls = contract('polls', { commands: { Vote: vote }, events: { Voted: vote } });

interface Voters {
  has(voter: string): boolean;
  add(voter: string): Voters;
}

class HiddenVoters implements Voters {
  #names: string[] = [];
  has(voter: string) {
    return this.#names.includes(voter);
  }
  add(voter: string) {
    if (this.has(voter)) throw new Error(`${voter} was added twice`);
    this.#names.push(voter);
    return this;
  }
}

/** Declares polls that change their voters in place. A poll gets `first` with its first vote, unless it has voters. */
function pollsWith(voters: Voters | undefined, first = (): Voters => new Set()): DeclaredService {
  const poll = aggregate(polls, 'poll', {
    id: 'pollId',
    initial: { voters },
    snapshots: 'one',
    decide: {
      Vote(data, state) {
        if (state.voters?.has(data.voter)) throw new Refusal('voted-already', 'Once is enough.');
        return polls.Voted(data);
      },
    },
    evolve: { Voted: (state, { voter }) => ({ voters: (state.voters ?? first()).add(voter) }) },
  });
  return service(polls, [poll, post('/votes', polls.Vote), get('/polls/{id}', poll)]);
}

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());
const cast = async (replica: Replica, pollId: string, voter: string) =>
  (await bed.request(replica, 'POST /votes', { body: { pollId, voter } })).status;

test('one poll does not have the voters of another', async () => {
  const replica = await bed.start(pollsWith(new Set()));
  const statuses = [await cast(replica, 'a', 'ada'), await cast(replica, 'b', 'ada'), await cast(replica, 'a', 'ada')];
  expect(statuses).toEqual([200, 200, 409]);
  expect((await bed.request(replica, 'GET /polls/b')).body.state).toEqual({ voters: ['ada'] });
});

test.each([
  ['a Set', () => new Set<string>(), 1],
  ['an object with private fields', () => new HiddenVoters(), 0],
])('a poll with %s decides the same in another process, past the time for a snapshot', async (_, first, snapshots) => {
  const declared = pollsWith(undefined, first);
  const replica = await bed.start(declared);
  for (let n = 0; n < 203; n += 1) expect(await cast(replica, 'a', `v${n}`)).toBe(200);
  expect(bed.memory.of('polls').store.snapshots.size).toBe(snapshots);
  const other = await bed.start(declared);
  for (const each of [replica, other])
    expect([await cast(each, 'a', 'v7'), await cast(each, 'a', 'v202')]).toEqual([409, 409]);
  expect(await cast(other, 'a', 'new')).toBe(200);
});

test('a snapshot that a release stored as plain JSON is not believed', async () => {
  const replica = await bed.start(pollsWith(new Set()));
  await cast(replica, 'a', 'ada');
  await replica.ports.store!.saveSnapshot('poll-a', { version: 1, schema: 'poll:one', state: { voters: {} } });
  expect(await cast(await bed.start(pollsWith(new Set())), 'a', 'ada')).toBe(409);
});

test('an initial state with a function or an object of a class is refused', () => {
  const closure: Voters = { has: () => false, add: () => closure };
  expect(warningsIn(pollsWith(new Set()))).toEqual([]);
  expect(() => pollsWith(closure)).toThrow('has a function at initial.voters.has, which every poll would share');
  expect(() => pollsWith(new HiddenVoters())).toThrow('an object of the class HiddenVoters at initial.voters');
  class Seat {
    taken = false;
  }
  const initial = { rows: new Map([['a', [new Seat()]]]) };
  expect(() => aggregate(polls, 'poll', { id: 'pollId', initial, decide: {}, evolve: {} })).toThrow(
    'an object of the class Seat at initial.rows',
  );
});

test('`evolve` gets an event as a store gives it back, and cannot change what is stored', async () => {
  const notes: Record<string, unknown> = { date: new Date(0), set: new Set([1]) };
  const poll = aggregate(polls, 'poll', {
    id: 'pollId',
    initial: '',
    decide: { Vote: (data) => polls.Voted({ ...data, note: notes[data.voter] }) },
    evolve: { Voted: (_, data) => `${typeof data.note} ${(data.voter += '!')}` },
  });
  const replica = await bed.start(service(polls, [poll, post('/votes', polls.Vote), get('/polls/{id}', poll)]));
  expect([await cast(replica, 'a', 'date'), await cast(replica, 'b', 'set')]).toEqual([200, 500]);
  expect((await bed.request(replica, 'GET /polls/a')).body.state).toBe('string date!');
  expect(bed.stored('polls').map(({ data }) => Object(data).voter)).toEqual(['date']);
});

test("a step that changes its saga's input changes it for no later step", async () => {
  const job = z.object({ jobId: id, pages: z.array(z.int()) });
  const jobs = contract('jobs', { commands: { Print: job }, events: { Printed: job } });
  const printed: number[][] = [];
  const print = worker(jobs.Print, { run: (data) => (printed.push(data.pages), jobs.Printed(data)) });
  const printing = saga(jobs, 'printing', { input: job, id: 'jobId' })
    .step(jobs.Print, {
      done: jobs.Printed,
      data: ({ jobId, pages }) => ({ jobId, pages: pages.splice(1) }),
      mayStay: true,
    })
    .step(jobs.Print, { done: jobs.Printed, name: 'all', mayStay: true });
  const replica = await bed.start(
    service(jobs, [print, printing, post('/jobs', printing), get('/jobs/{id}', printing)]),
  );
  await bed.request(replica, 'POST /jobs', { body: { jobId: 'j1', pages: [1, 2] } });
  await ending(bed, replica, '/jobs/j1');
  expect(printed).toEqual([[2], [1, 2]]);
});
