import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SLOW_POLL_MS } from '@tradewind/chassis/hints/expectation.ts';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import type { ViewStore } from '@tradewind/core/views/store/port.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, get, id, post, saga, service, system, view, z } from 'tradewind';
import { SystemTestBed } from '../../test/harness/system-test-bed.ts';

const note = z.object({ noteId: id, ms: z.int().default(0) });
const notes = contract('notes', { commands: { Write: note }, events: { Written: note } });
const evolve = { Written: (_: object, { ms }: { ms: number }) => ({ ms }) };
const one = aggregate(notes, 'note', { id: 'noteId', initial: { ms: 0 }, decide: { Write: notes.Written }, evolve });
const latest = view('latest', { from: [notes], row: note, key: 'noteId', on: { Written: (_, data) => data } });
const resting = saga(notes, 'rest', { input: note, id: 'noteId' }).wait(({ ms }) => `${ms}ms`);
const all = { roles: ['customer'], shared: true };
const routes = [
  get('/notes/{id}', latest, { ...all, shows: 'all' }),
  get('/notes/{id}/state', one, { ...all, shows: 'all' }),
  post('/rests', resting, { ...all, takes: 'all' }),
];
const declared = service(notes, [one, post('/notes', notes.Write, { ...all, takes: 'all', shows: 'all' }), ...routes], {
  tenants: true,
});
const manifest = manifestOf(
  assembleSystem(system('desk', { platformRole: 'platform', services: [declared], tenants: true }), [declared]),
);

const WIRE_MS = 2;
/** The notes of a test. Each process folds some of them. */
const IDS = [...'abcdefgh'].map((letter) => `note-${letter}`);

let bed: SystemTestBed;
let door: ReturnType<typeof gateway>;
/** The requests that the gateway has sent, the polls of reads for their writes, and the messages between the processes. */
let [asked, looks, messages] = [[] as string[], 0, [] as string[]];
let isLost: (message: string) => boolean;
let intercept: (handler: Handler) => Handler;

beforeEach(() => {
  [bed, asked, looks, messages] = [new SystemTestBed(), [], 0, []];
  [isLost, intercept] = [() => false, (handler) => handler];
});
afterEach(async () => {
  door.interruptWaits!();
  await bed.stop();
});

/** The wakeups of the log and the queue reach both processes, as on one database. All others stay in their process. */
function wakeupOfProcess(): Wakeup {
  const own = localWakeup();
  return {
    wake: (channel) => own.wake(channel),
    listen(channel, task) {
      const both = [own.listen(channel, task), bed.memory.wakeup.listen(channel, task)];
      return () => both.forEach((unlisten) => unlisten());
    },
  };
}

function startReplica(wakeup: Wakeup) {
  return bed.start(declared, {
    ports({ adapters }) {
      const store = adapters?.get(viewStore) as ViewStore;
      const streamVersion: ViewStore['streamVersion'] = (...given) => ((looks += 1), store.streamVersion(...given));
      return { wakeup, adapters: new Map([[viewStore, { ...store, streamVersion }]]) };
    },
  });
}

/** Starts two processes. Callers reach the first one, and the second one runs the sagas' timers. */
async function start({ isOtherOld = false } = {}): Promise<void> {
  const { clock, random } = bed;
  const wakeups: SharedWakeup[] = [];
  for (const at of isOtherOld ? [0] : [0, 1]) {
    const send = (message: string) => {
      messages.push(message);
      if (!isLost(message)) clock.after(WIRE_MS, () => wakeups[1 - at]?.receive(message));
    };
    wakeups.push(new SharedWakeup(wakeupOfProcess(), clock, { self: `${at}`, present: () => [`${1 - at}`], send }));
  }
  const [wakeup, other = wakeupOfProcess()] = wakeups;
  await startReplica(other);
  const { handler, ports } = await startReplica(wakeup!);
  ports.store!.dueTimers = async () => [];
  const http = createInProcessHttpClient(() => (raw) => (asked.push(raw.path), intercept(handler)(raw)), clock);
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  door = gateway(manifest, { http, wakeup, tokens: { verify: async (token) => decodeCaller(token) } }, runtime);
  await clock.sleep(10_000);
}

async function send(line: string, body?: object, more = {}) {
  const [method = '', path = ''] = line.split(' ');
  const headers = {
    authorization: 'Bearer customer:ada;tenant=north',
    'content-type': 'application/json',
    'idempotency-key': bed.random.id(),
    ...more,
  };
  const answer = await door.handler({ method, path, headers, body: Buffer.from(JSON.stringify(body) ?? '') });
  return { ...answer, body: answer.rest ? {} : JSON.parse(answer.body.toString()), at: bed.clock.now() };
}

const write = (noteId: string, ms = 0, more = {}) => send('POST /notes', { noteId, ms }, more);
const readAfterNext = async (noteId: string) => {
  const { after } = (await write(noteId)).body;
  // The hint of this write must be forgotten, or it would cost the read a further request.
  await bed.clock.sleep(1_100);
  return () => send(`GET /notes/${noteId}?after=${after.replace('.1.', '.2.')}`);
};

async function delayOfStream(path: string, noteId: string): Promise<number> {
  const { after } = (await write(noteId)).body;
  const { rest } = await send(`GET ${path}${path.endsWith('state') ? '' : `?after=${after}`}`, undefined, STREAM);
  const told = Promise.withResolvers<number>();
  rest!.on('data', (chunk: Buffer) => chunk.includes('"ms":7') && told.resolve(bed.clock.now()));
  await bed.clock.sleep(1_234);
  [asked, looks] = [[], 0];
  const { at } = await write(noteId, 7);
  return (await told.promise.finally(() => rest!.destroy())) - at;
}

const STREAM = { accept: 'text/event-stream' };

/** Each way waits for a commit that comes later, and returns the time from that commit to the answer. */
const ways: Record<string, (noteId: string) => Promise<number>> = {
  async 'an outcome'(noteId) {
    asked = [];
    const { status, at } = await send('POST /rests', { noteId, ms: 1_500 }, { prefer: 'wait=30' });
    expect(status).toBe(200);
    return at - Date.parse(bed.stored('notes').at(-1)!.time);
  },
  async 'a read that waits at its service'(noteId) {
    const read = await readAfterNext(noteId);
    asked = [];
    const [{ status, at }, written] = await Promise.all([read(), bed.clock.sleep(10).then(() => write(noteId))]);
    expect(status).toBe(200);
    return at - written.at;
  },
  async 'a read that waits at the gateway'(noteId) {
    const read = await readAfterNext(noteId);
    asked = [];
    const [{ status, at }, written] = await Promise.all([read(), bed.clock.sleep(1_234).then(() => write(noteId))]);
    expect(status).toBe(200);
    return at - written.at;
  },
  'a stream of a view': (noteId) => delayOfStream(`/notes/${noteId}`, noteId),
  'a stream of an aggregate': (noteId) => delayOfStream(`/notes/${noteId}/state`, noteId),
};

/** Waits once for each note. @returns the longest delay, and the most requests, without the writes */
async function waitForEach(way: string) {
  const [delays, requests] = [[] as number[], [] as number[]];
  for (const noteId of IDS) {
    delays.push(await ways[way]!(noteId));
    requests.push(asked.filter((path) => path !== '/notes').length);
    await bed.clock.sleep(333);
  }
  // The first wait has also asked the other process for hints, which costs a further look.
  return { delayMs: Math.max(...delays), requests: Math.max(...requests.slice(1)) };
}

test.each([
  ['an outcome', 2],
  ['a read that waits at its service', 1],
  ['a read that waits at the gateway', 2],
  ['a stream of a view', 2],
  ['a stream of an aggregate', 2],
])('%s is told of a commit in either process at once, by %d requests', async (way, requests) => {
  await start();
  const measured = await waitForEach(way);
  expect(measured.delayMs).toBeLessThanOrEqual(WIRE_MS);
  expect(measured.requests).toBe(requests);
});

/** Writes a note every 20 ms, until the returned function is called. */
function startTraffic(): () => Promise<void> {
  const stopping = new AbortController();
  const writing = (async () => {
    for (let n = 0; !stopping.signal.aborted; n += 1) await Promise.all([write(`other-${n}`), bed.clock.sleep(20)]);
  })();
  return () => (stopping.abort(), writing);
}

test('under steady traffic a view rests, and a read that waits ends the rest in either process', async () => {
  await start();
  const stopTraffic = startTraffic();
  const delays = { waiting: [] as number[], polling: [] as number[] };
  for (const noteId of IDS) {
    await bed.clock.sleep(2_070);
    const plain = await write(`${noteId}-plain`);
    await bed.clock.until(async () => (await send(`GET /notes/${noteId}-plain`)).status === 200);
    delays.polling.push(bed.clock.now() - plain.at);
    await bed.clock.sleep(60);
    const { at, body } = await write(noteId);
    const read = await send(`GET /notes/${noteId}?after=${body.after}`);
    expect(read.status).toBe(200);
    delays.waiting.push(read.at - at);
  }
  await stopTraffic();
  expect(Math.max(...delays.polling)).toBeGreaterThan(100);
  expect(Math.max(...delays.polling)).toBeLessThanOrEqual(260);
  expect(Math.max(...delays.waiting)).toBeLessThanOrEqual(50);
});

test.each(Object.keys(ways))('%s ends by a slow poll if its hint is lost', async (way) => {
  isLost = (message) => message.startsWith('hint');
  await start();
  expect((await waitForEach(way)).delayMs).toBeLessThanOrEqual(SLOW_POLL_MS);
});

test.each(Object.keys(ways))('%s is polled for beside a process that gives no hints', async (way) => {
  await start({ isOtherOld: true });
  expect((await waitForEach(way)).delayMs).toBeLessThan(500);
});

test('callers who wait in vain cost a request at each slow poll, and no more', async () => {
  await start();
  const read = await readAfterNext('n');
  const rest = () => send('POST /rests', { ms: 100_000 }, { prefer: 'wait=30' });
  const stream = () => send('GET /notes/n', undefined, STREAM);
  await Promise.all([read(), stream(), send('POST /rests', { ms: 1 }, { prefer: 'wait=1' })]);
  for (const wait of [read, rest, stream]) for (let count = 0; count < 10; count += 1) void wait();
  await bed.clock.sleep(150);
  [asked, looks] = [[], 0];
  await bed.clock.sleep(2 * SLOW_POLL_MS);
  const count = (part: string) => asked.filter((path) => path.includes(part)).length;
  expect({ reads: count('/notes/n'), looks, outcomes: count('/rests'), streams: count('/changes/') }).toEqual({
    reads: 10,
    looks: 10,
    outcomes: 20,
    streams: 2,
  });
});

test('an outcome that is hinted while its 202 is on the way is told at once', async () => {
  await start();
  await ways['an outcome']!('first');
  intercept = (handler) => async (raw) => {
    const [answer, before] = [await handler(raw), messages.length];
    while (answer.status === 202 && !messages.slice(before).some((each) => each.startsWith('hint')))
      await bed.clock.sleep(1);
    return bed.clock.sleep(10).then(() => answer);
  };
  expect(await ways['an outcome']!('second')).toBeLessThan(50);
});

test('an outcome is asked for again soon if the request after its hint has failed', async () => {
  await start();
  await ways['an outcome']!('first');
  intercept = (handler) => async (raw) => (asked.length === 2 ? { status: 503, headers: {}, body: '' } : handler(raw));
  expect(await ways['an outcome']!('second')).toBeLessThanOrEqual(1_000);
});

test('writes to a stream do not repeat all the reads that wait for a later one', async () => {
  await start();
  const { after } = (await write('n')).body;
  for (let count = 0; count < 100; count += 1) void send(`GET /notes/n?after=${after.replace('.1.', '.99.')}`);
  await bed.clock.sleep(150);
  asked = [];
  for (let count = 0; count < 15; count += 1) await write('n').then(() => bed.clock.sleep(100));
  // Two hints for each read, and the caller's 50 turns a second.
  expect(asked.filter((path) => path !== '/notes').length).toBeLessThanOrEqual(2 * 100 + 80);
});

test("hints are sent only while somebody waits, name no id, and wake no other tenant's read", async () => {
  await start();
  messages = [];
  for (const noteId of IDS) await write(`idle-${noteId}`);
  const reads = [];
  for (const noteId of IDS) reads.push(await readAfterNext(noteId));
  expect(messages).toEqual([]);
  const waiting = reads.map((read) => read());
  await bed.clock.sleep(150);
  asked = [];
  for (const noteId of [...IDS, ...IDS]) await write(noteId, 1, { authorization: 'Bearer customer:eve;tenant=south' });
  await bed.clock.sleep(500);
  expect(new Set(asked)).toEqual(new Set(['/notes']));
  expect(messages.join()).toContain('hint folded:');
  expect(messages.join()).not.toMatch(/note-|north|south/);
  expect((await Promise.all(waiting)).map(({ body }) => body.code)).toEqual(IDS.map(() => 'view-behind'));
});
