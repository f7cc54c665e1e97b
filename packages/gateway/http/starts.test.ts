import { expect, test } from '@jest/globals';
import type { HttpRequest } from '@tradewind/chassis/http/client.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { createStartLines } from './starts.ts';

/** Sets up a service that works on 10 starts at a time, for 100 ms each: 100 a second. */
function setUp(isBehind?: () => boolean) {
  const clock = new VirtualClock();
  const route = { method: 'POST', path: '/bookings', service: 'bookings' } as const;
  const lineOf = createStartLines({ paths: [route.path], inFlight: 10, isBehind }, clock);
  const load = { now: 0, most: 0 };
  const send = async () => {
    load.most = Math.max(load.most, (load.now += 1));
    await clock.sleep(100);
    load.now -= 1;
    return { status: 202, headers: {}, body: Buffer.alloc(0) };
  };
  const start = async (more: Partial<HttpRequest> = {}, signal?: AbortSignal) => {
    const begun = clock.now();
    const request = { ...route, headers: {}, deadline: begun + 10_000, ...more };
    const answer = await lineOf(route)!
      .run(request, signal, send)
      .then(
        () => 'started',
        (error: { code: string }) => error.code,
      );
    return { answer, ms: clock.now() - begun, at: clock.now() };
  };
  return { clock, route, lineOf, load, start };
}

test('only the routes that start sagas have a line, and each service has its own', () => {
  const { route, lineOf } = setUp();
  expect([lineOf({ ...route, method: 'GET' }), lineOf({ ...route, path: '/rooms' })]).toEqual([undefined, undefined]);
  expect(lineOf({ ...route, service: 'other' })).not.toBe(lineOf(route));
});

test('a burst waits in line as long as its deadline allows, and the rest is refused undone', async () => {
  const { start, load } = setUp();
  const answers = await Promise.all(Array.from({ length: 1_000 }, () => start()));
  expect(load.most).toBe(10);
  expect(new Set(answers.slice(0, 800).map(({ answer }) => answer))).toEqual(new Set(['started']));
  expect(answers.at(-1)).toMatchObject({ answer: 'overloaded', ms: 8_000 });
});

test('at twice its capacity a line keeps its rate, refuses the rest at once, and lets a modest caller pass', async () => {
  const { clock, start } = setUp();
  const [begun, sent] = [clock.now(), [] as ReturnType<typeof start>[]];
  for (let n = 0; n < 3_000; n += 1) {
    sent.push(start());
    await clock.sleep(5);
  }
  expect(await start({ isWithinShare: true })).toMatchObject({ answer: 'started', ms: 105 });
  const { started = [], overloaded = [] } = Object.groupBy(await Promise.all(sent), ({ answer }) => answer);
  expect(started.filter(({ at }) => at - begun <= 15_000).length).toBeGreaterThanOrEqual(1_490);
  expect(Math.max(...started.map(({ ms }) => ms))).toBeLessThan(3_500);
  expect(new Set(overloaded.map(({ ms }) => ms))).toEqual(new Set([0]));
  expect(Math.max(...started.filter(({ at }) => at - begun > 7_000).map(({ ms }) => ms))).toBeLessThan(700);

  await clock.sleep(2_000);
  const burst = Array.from({ length: 200 }, () => start());
  await clock.sleep(500);
  expect(await start()).toMatchObject({ answer: 'started' });
  await Promise.all(burst);
});

test('a line that keeps growing is soon cut short, also if its callers come only a little too fast', async () => {
  const { clock, start } = setUp();
  const [begun, sent] = [clock.now(), [] as ReturnType<typeof start>[]];
  for (let n = 0; n < 1_500; n += 1) {
    sent.push(start());
    await clock.sleep(8);
  }
  const started = (await Promise.all(sent)).filter(({ answer }) => answer === 'started');
  expect(started.filter(({ at }) => at - begun <= 12_000).length).toBeGreaterThanOrEqual(1_180);
  expect(Math.max(...started.map(({ ms }) => ms))).toBeLessThan(1_000);
  expect(Math.max(...started.filter(({ at }) => at - begun > 4_000).map(({ ms }) => ms))).toBeLessThan(450);
});

test('callers who each wait for their answer are not refused, though their line stays long', async () => {
  const { start } = setUp();
  const call = async () => {
    const answers = [];
    for (let n = 0; n < 5; n += 1) answers.push((await start()).answer);
    return answers;
  };
  expect(new Set((await Promise.all(Array.from({ length: 200 }, call))).flat())).toEqual(new Set(['started']));
});

test('a line slows down while the sagas that have begun are behind, and then speeds up again', async () => {
  let isBehind = true;
  const { clock, start, load } = setUp(() => isBehind);
  const sent = Promise.all(Array.from({ length: 100 }, () => start()));
  await clock.sleep(250);
  expect(load.now).toBe(3);
  isBehind = false;
  await clock.sleep(100);
  expect(load.now).toBe(10);
  expect(new Set((await sent).map(({ answer }) => answer))).toEqual(new Set(['started']));
});

test('a start whose client has gone leaves the line', async () => {
  const { start } = setUp();
  const [leaving, running] = [new AbortController(), Array.from({ length: 10 }, () => start())];
  const waiting = start({}, leaving.signal);
  leaving.abort();
  expect(await waiting).toMatchObject({ answer: 'overloaded', ms: 0 });
  await Promise.all(running);
});
