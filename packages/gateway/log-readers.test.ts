import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { service } from '@tradewind/core/services/service.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { logErrors } from '@tradewind/log/port.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { SystemTestBed } from '../../test/harness/system-test-bed.ts';
import { gateway } from './service.ts';

const book = z.object({ bookId: z.string() });
const shelves = contract('shelves', { commands: { Add: book, Burn: book }, events: { Added: book, Burnt: book } });
const declared = service(shelves, [
  aggregate(shelves, 'book', {
    id: 'bookId',
    initial: {},
    decide: { Add: (added) => shelves.Added(added), Burn: (burnt) => shelves.Burnt(burnt) },
    evolve: {},
  }),
  post('/books', shelves.Add),
  post('/fires', shelves.Burn),
]);
const manifest = manifestOf(assembleSystem(system('library', { services: [declared] }), [declared]));

let bed: SystemTestBed;
let door: ReturnType<typeof gateway>;
let isLogAway: boolean;
/** The requests for the log that reached the service. */
let reads: { count: number; inFlight: number; mostInFlight: number };

beforeEach(async () => {
  bed = new SystemTestBed();
  isLogAway = false;
  reads = { count: 0, inFlight: 0, mostInFlight: 0 };
  const { clock, random } = bed;
  const replica = await bed.start(declared, {
    ports: ({ log }) => ({
      log: {
        ...log!,
        async ends(topic) {
          reads.count += 1;
          reads.mostInFlight = Math.max(reads.mostInFlight, (reads.inFlight += 1));
          await clock.sleep(1);
          reads.inFlight -= 1;
          if (isLogAway) throw logErrors.error('log-unavailable');
          return log!.ends(topic);
        },
      },
    }),
  });
  const http: HttpClient = {
    async send({ method, path, headers, body = '' }) {
      const answer = await replica.handler({ method, path, headers, body: Buffer.from(body) });
      return { ...answer, body: Buffer.from(answer.body) };
    },
  };
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  door = gateway(manifest, { http, tokens: { verify: async (token) => decodeCaller(token) } }, runtime, {
    maxInFlight: 5,
  });
});
afterEach(() => bed.stop());

async function request(
  line: string,
  caller: string,
  more: { body?: object; signal?: AbortSignal; headers?: object } = {},
) {
  const [method = '', path = ''] = line.split(' ');
  const begun = bed.clock.now();
  const { status, headers, body } = await door.handler({
    method,
    path,
    headers: {
      authorization: `Bearer ${caller}`,
      'content-type': 'application/json',
      'idempotency-key': bed.random.id(),
      ...more.headers,
    },
    body: Buffer.from(JSON.stringify(more.body) ?? ''),
    ...(more.signal && { signal: more.signal }),
  });
  const page = JSON.parse(body.toString() || '{}') as { events: { data: object }[]; nextCursor: string; code?: string };
  return { ...page, status, headers, ms: bed.clock.now() - begun };
}

const poll = (query: string, caller = 'listener:lena') => request(`GET /log/shelves?${query}`, caller);
const write = (path: string, bookId: string) => request(`POST ${path}`, 'operator:olga', { body: { bookId } });
const crowd = (size: number, query: string) =>
  Array.from({ length: size }, (_, n) => poll(query, `listener:number-${n % 5}`));

test('a long poll outlasts the deadline of other requests, and ends with the first event of its type', async () => {
  const waiting = poll('from=end&wait=30&type=tradewind.shelves.burnt');
  await bed.clock.sleep(5_000);
  await write('/books', 'b-1');
  await bed.clock.sleep(15_000);
  await write('/fires', 'b-1');
  const { events, ms } = await waiting;
  expect(events).toMatchObject([{ type: 'tradewind.shelves.burnt.v1', data: { bookId: 'b-1' } }]);
  expect(ms).toBeLessThan(20_300);
});

test('a long poll without news ends with an empty page, whose cursor leads to the next event', async () => {
  const { status, events, nextCursor, headers, ms } = await poll('from=end&wait=3');
  expect([status, events, Math.round(ms / 1_000), headers['x-log-cursor']]).toEqual([200, [], 3, undefined]);
  await write('/books', 'b-1');
  expect((await poll(`cursor=${nextCursor}&wait=3`)).events).toHaveLength(1);
});

test('a long poll waits also for a browser, which sends the tag of the empty page that it has', async () => {
  const headers = { 'if-none-match': (await poll('')).headers['etag'] };
  bed.clock.after(2_000, () => void write('/books', 'b-1'));
  expect((await request('GET /log/shelves?wait=30', 'listener:lena', { headers })).events).toHaveLength(1);
});

test('500 waiting readers take no place from a write, and cost the service five reads a second', async () => {
  const waiting = crowd(500, 'wait=30');
  await bed.clock.sleep(1_000);
  const before = reads.count;
  await bed.clock.sleep(10_000);
  expect(reads.count - before).toBeLessThanOrEqual(50);
  expect((await write('/books', 'b-1')).status).toBe(200);
  expect((await Promise.all(waiting)).filter(({ events }) => events.length === 1)).toHaveLength(500);
  expect(reads.mostInFlight).toBeLessThanOrEqual(3);
});

test('a reader beyond the limit of its caller or of the gateway is refused at once', async () => {
  const waiting = crowd(500, 'wait=5');
  await bed.clock.sleep(1_000);
  expect(await poll('', 'listener:number-0')).toMatchObject({ status: 429, ms: 0 });
  expect(await poll('')).toMatchObject({ status: 503, code: 'overloaded', ms: 0 });
  await Promise.all(waiting);
  expect((await poll('')).status).toBe(200);
});

test('a client that leaves ends its wait, and the gateway stops asking', async () => {
  const leaving = new AbortController();
  bed.clock.after(1_000, () => leaving.abort());
  expect((await request('GET /log/shelves?wait=30', 'listener:lena', { signal: leaving.signal })).ms).toBe(1_000);
  await bed.clock.sleep(500);
  const { count } = reads;
  await bed.clock.sleep(5_000);
  expect(reads.count).toBe(count);
});

test('a gateway that stops answers its long polls first', async () => {
  bed.clock.after(1_000, () => door.interruptWaits?.());
  expect(await poll('wait=30')).toMatchObject({ status: 200, events: [], ms: 1_000 });
});

test('while the log is away readers get 503, and too few reach the service to open its breaker', async () => {
  const waiting = crowd(200, 'wait=30');
  await bed.clock.sleep(1_000);
  isLogAway = true;
  const before = reads.count;
  const answers = [...(await Promise.all(waiting)), ...(await Promise.all(crowd(200, '')))];
  expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([503]));
  expect(reads.count - before).toBeLessThan(5);
  isLogAway = false;
  await bed.clock.sleep(1_000);
  expect((await poll('')).status).toBe(200);
});

test("a listener's token opens only the log, and a customer's does not open it", async () => {
  expect(await request('POST /books', 'listener:lena', { body: { bookId: 'b-1' } })).toMatchObject({ status: 403 });
  expect([(await poll('', 'customer:c-1')).status, (await poll('', 'operator:olga')).status]).toEqual([403, 200]);
});
