import type { ServerResponse } from 'node:http';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ManualClock } from '@tradewind/log/conformance/manual-clock.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { Registry } from 'prom-client';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { ApiServer } from './api-server.ts';
import { LeaderElection, type LeaderState } from './leader-election.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';

let server: SmallApiServer;
const opened: { api: ApiServer; election: LeaderElection }[] = [];
let most = 0;
beforeEach(async () => {
  server = new SmallApiServer();
  const url = await server.start();
  most = 0;
  const count = () => (most = Math.max(most, opened.filter((each) => each.election.leads).length));
  for (const identity of ['a', 'b']) {
    const api = new ApiServer({ url, clock, metrics: new Registry() });
    const logger = systemLogger({ level: 'silent' });
    const election = new LeaderElection({
      api,
      namespace: 'any',
      name: 'lease',
      identity,
      clock,
      logger,
      changed: count,
    });
    opened.push({ api, election });
  }
});
afterEach(async () => {
  for (const { api, election } of opened.splice(0)) {
    await election.stop();
    await api.close();
  }
  server.stop();
});

const started = async () => {
  const [first, second] = opened;
  first!.election.start();
  await waitUntil('the first leads', () => first!.election.leads);
  second!.election.start();
  return [first!, second!] as const;
};

test('one leads; when it stops, the other does at once', async () => {
  const [first, second] = await started();
  await clock.sleep(600);
  expect(second.election.leads).toBe(false);
  await first.election.stop();
  expect(server.lease.spec.holderIdentity).not.toBe('a');
  await waitUntil('the second leads', () => second.election.leads);
  expect(most).toBe(1);
});

test('when one no longer reaches the API server, it stops leading before the other begins', async () => {
  const [first, second] = await started();
  await first.api.close();
  await waitUntil('the second leads', () => second.election.leads);
  expect(first.election.leads).toBe(false);
  expect(most).toBe(1);
});

test('after a slow answer it gives up in time too', async () => {
  const time = new ManualClock();
  const answers: (() => void)[] = [];
  server.fault = (request, response) => {
    if (request.method !== 'POST') return answers.length > 0; // From here on, the API server answers no request.
    answers.push(() => response.writeHead(200).end('{}'));
    return true;
  };
  const election = new LeaderElection({
    api: opened[0]!.api,
    namespace: 'any',
    name: 'lease',
    identity: 'slow',
    clock: time,
    logger: systemLogger({ level: 'silent' }),
    changed: () => undefined,
  });
  election.start();
  await waitUntil('the question', () => answers.length > 0, { everyMs: 5 });
  await time.advance(1_400);
  answers[0]!();
  await waitUntil('it leads', () => election.leads, { everyMs: 5 });
  await time.advance(101);
  expect(election.leads).toBe(false);
  server.fault = () => false;
  server.cut();
  await election.stop();
});

/** Starts a single candidate with a manual clock. It becomes the leader. */
async function startAlone(leaseSeconds = 2) {
  const time = new ManualClock();
  const states: LeaderState[] = [];
  const { api } = opened[0]!;
  const election = new LeaderElection({
    api,
    namespace: 'any',
    name: 'lease',
    identity: 'alone',
    leaseSeconds,
    clock: time,
    logger: systemLogger({ level: 'silent' }),
    changed: (leaderState) => states.push(leaderState),
  });
  const until = (leaderState: LeaderState) =>
    waitUntil(leaderState, () => states.at(-1) === leaderState, { everyMs: 5 });
  election.start();
  return { time, states, until, stop: () => election.stop() };
}

test('the leader only writes', async () => {
  const { time, until, stop } = await startAlone();
  await until('leads');
  server.requests = [];
  for (let times = 1; times <= 3; times += 1) {
    await time.advance(500);
    await waitUntil('a renewal', () => server.requests.length === times, { everyMs: 5 });
  }
  expect(new Set(server.requests)).toEqual(new Set(['PUT lease']));
  await stop();
});

test.each([
  ['nobody else led', 'alone', ['leads', 'unsure', 'leads']],
  ['another led', 'b', ['leads', 'unsure', 'follows', 'leads']],
])('after a fault of the API server it knows whether %s meanwhile', async (_, holder, expected) => {
  const { time, states, until, stop } = await startAlone();
  await until('leads');
  server.fault = (__, response) => Boolean(response.writeHead(500).end());
  await time.advance(1_600);
  await until('unsure');
  const { metadata, spec } = server.lease;
  if (holder === 'b')
    server.lease = {
      metadata: { ...metadata, resourceVersion: '900' },
      spec: { ...spec, holderIdentity: '', leaseTransitions: spec.leaseTransitions + 2 },
    };
  server.fault = () => false;
  await waitUntil('it leads again', async () => {
    await time.advance(500);
    return states.at(-1) === 'leads';
  });
  expect(states).toEqual(expected);
  await stop();
});

test('after a late renewal the Lease lasts 15 s, so that the next stall costs nothing', async () => {
  const { time, states, until, stop } = await startAlone();
  await until('leads');
  const refuse = (_: unknown, response: ServerResponse) => Boolean(response.writeHead(500).end());
  server.fault = refuse;
  await time.advance(1_600);
  await until('unsure');
  await clock.sleep(50);
  server.fault = () => false;
  await waitUntil('it leads again', async () => {
    await time.advance(500);
    return states.at(-1) === 'leads';
  });
  expect(server.lease.spec.leaseDurationSeconds).toBe(15);
  server.fault = refuse;
  await time.advance(10_000);
  expect(states).toEqual(['leads', 'unsure', 'leads']);
  server.fault = () => false;
  await stop();
});

test('a long Lease is given back by a leader that ends, also while it is unsure', async () => {
  const { time, until, stop } = await startAlone(15);
  await until('leads');
  expect(server.lease.spec.leaseDurationSeconds).toBe(15);
  server.fault = (request, response) => request.method === 'PUT' && Boolean(response.writeHead(500).end());
  await time.advance(12_000);
  await until('unsure');
  await waitUntil('a refused renewal', () => server.requests.includes('PUT lease'), { everyMs: 5 });
  await clock.sleep(50);
  server.fault = () => false;
  await stop();
  expect(server.lease.spec.holderIdentity).toBe('');
});

test('while the API server is slow, the Lease lasts longer, and the leader keeps the Lease', async () => {
  const waiting: (() => Promise<void>)[] = [];
  server.fault = (request, response) => {
    if (request.method === 'GET') return false;
    waiting.push(async () => {
      const lease = JSON.parse(Buffer.concat(await request.toArray()).toString()) as { metadata: object };
      response.end(JSON.stringify({ ...lease, metadata: { ...lease.metadata, resourceVersion: '1' } }));
    });
    return true;
  };
  const { time, states, stop } = await startAlone();
  for (let times = 1; times <= 5; times += 1) {
    await waitUntil('a renewal', () => waiting.length === times, { everyMs: 5 });
    await time.advance(2_000);
    await waiting.at(-1)!();
    await clock.sleep(50);
    await time.advance(500);
  }
  expect(states).toEqual(['leads']);
  await waitUntil('the last renewal', () => waiting.length === 6, { everyMs: 5 });
  server.fault = () => false;
  await waiting.at(-1)!();
  await stop();
});

test('a Lease that another took meanwhile is not given back', async () => {
  const { election } = opened[0]!;
  election.start();
  await waitUntil('it leads', () => election.leads);
  server.fault = () => {
    server.lease.spec.holderIdentity = 'b';
    return false;
  };
  await election.stop();
  expect(server.lease.spec.holderIdentity).toBe('b');
});
