import { expect, test } from '@jest/globals';
import type { RawRequest, RawResponse } from '@tradewind/chassis/http/raw.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { limitLoad } from './load-limit.ts';

const request = (method: string, more: Record<string, string> = {}): RawRequest => ({
  method,
  path: '/',
  headers: { 'x-request-id': 'r-1', ...more },
  body: Buffer.alloc(0),
});

/** Creates a service that answers when the test tells it to. */
function open(limits?: Parameters<typeof limitLoad>[2]) {
  const waiting: (() => void)[] = [];
  const begun: string[] = [];
  const limited = limitLoad(
    ({ method }) => {
      begun.push(method);
      return new Promise<RawResponse>((resolve) =>
        waiting.push(() => resolve({ status: 200, headers: {}, body: method })),
      );
    },
    clock,
    limits,
  );
  const answerAll = async (): Promise<void> => {
    while (limited.load().inFlight > 0) {
      for (const answer of waiting.splice(0)) answer();
      await clock.sleep(0);
    }
  };
  return { ...limited, begun, answerAll };
}

test('a thousand requests at a time get in', async () => {
  const { handler, load, answerAll } = open();
  const answers = Array.from({ length: 1_000 }, () => handler(request('GET')));
  expect(load()).toEqual({ inFlight: 1_000, limit: 1_000 });
  await answerAll();
  expect(new Set((await Promise.all(answers)).map(({ status }) => status))).toEqual(new Set([200]));
});

test('above the limit writes come before reads, and who gets no place learns when to come again', async () => {
  const { handler, begun, answerAll } = open({ initialLimit: 1, minLimit: 1, queue: 1 });
  const [first, read, write] = [handler(request('GET')), handler(request('GET')), handler(request('POST'))];
  const refused = await read;
  expect([refused.status, refused.headers['retry-after'], JSON.parse(String(refused.body))]).toEqual([
    503,
    '1',
    expect.objectContaining({ code: 'overloaded', instance: 'r-1' }),
  ]);
  await answerAll();
  expect([(await first).status, (await write).status, begun]).toEqual([200, 200, ['GET', 'POST']]);
});

test('a request whose deadline passes while it waits is not begun', async () => {
  const { handler, begun, answerAll } = open({ initialLimit: 1, minLimit: 1, queue: 1 });
  const first = handler(request('GET'));
  expect((await handler(request('POST', { 'x-deadline': String(clock.now() + 20) }))).status).toBe(503);
  await answerAll();
  await first;
  expect(begun).toEqual(['GET']);
});

test('a request whose client leaves while it waits is not begun', async () => {
  const { handler, begun, answerAll } = open({ initialLimit: 1, minLimit: 1, queue: 1 });
  const first = handler(request('GET'));
  const client = new AbortController();
  const second = handler({ ...request('POST'), signal: client.signal });
  client.abort();
  await answerAll();
  expect([(await first).status, (await second).status, begun]).toEqual([200, 503, ['GET']]);
});
