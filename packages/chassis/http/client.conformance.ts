import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { systemClock } from '../system/clock.ts';
import type { HttpClient, HttpRequest } from './client.ts';
import type { Handler, RawRequest } from './raw.ts';

/** An adapter under test. Its service `shop` is served by the handler that it was given. */
export interface HttpClientUnderTest {
  http: HttpClient;
  close(): Promise<void>;
}

/** The conformance suite that every adapter of `HttpClient` must pass. */
export function httpClientConformance(adapter: string, open: (shop: Handler) => Promise<HttpClientUnderTest>): void {
  describe(`HTTP out by ${adapter}`, () => {
    const seen: RawRequest[] = [];
    const shop: Handler = (request) => {
      seen.push(request);
      if (request.path.startsWith('/hang')) return new Promise(() => undefined);
      return Promise.resolve({
        status: 418,
        headers: { 'x-mine': 'yes', 'content-type': 'text/plain' },
        body: 'héllo',
      });
    };
    const hasArrived = (path: string) => seen.some((request) => request.path === path);
    let under: HttpClientUnderTest;
    beforeAll(async () => {
      under = await open(shop);
    });
    afterAll(() => under.close());

    const send = (request: Partial<HttpRequest>) =>
      under.http.send({
        service: 'shop',
        method: 'GET',
        path: '/',
        headers: {},
        deadline: systemClock.now() + 120_000,
        ...request,
      });

    test('a request arrives as it was sent, with its deadline, and the answer comes back as it is', async () => {
      const deadline = systemClock.now() + 100_000;
      const answer = await send({
        method: 'POST',
        path: '/a%2Fb?c=%20',
        headers: { 'x-given': 'g' },
        body: Buffer.from([0, 255]),
        deadline,
      });
      expect([answer.status, answer.headers['x-mine'], answer.body.toString()]).toEqual([418, 'yes', 'héllo']);
      expect(seen.at(-1)).toMatchObject({
        method: 'POST',
        path: '/a%2Fb?c=%20',
        body: Buffer.from([0, 255]),
        headers: { 'x-given': 'g', 'x-deadline': String(deadline) },
      });
    });

    test('requests side by side get their own answers', async () => {
      const answers = await Promise.all(
        Array.from({ length: 200 }, (_, n) => send({ method: 'PUT', path: `/${n}`, body: `${n}` })),
      );
      expect(new Set(answers.map((answer) => answer.status))).toEqual(new Set([418]));
    });

    test('no answer by the deadline is http-timeout, which may be tried again', async () => {
      await expect(send({ path: '/hang', deadline: systemClock.now() + 20 })).rejects.toMatchObject({
        code: 'http-timeout',
        canRetry: true,
      });
      expect((await send({})).status).toBe(418);
    });

    test('a deadline that has passed sends nothing', async () => {
      await expect(send({ path: '/late', deadline: systemClock.now() })).rejects.toMatchObject({
        code: 'http-timeout',
      });
      await send({});
      expect(hasArrived('/late')).toBe(false);
    });

    test('an aborted request rejects at once, and one that was aborted before sends nothing', async () => {
      const abort = new AbortController();
      const sent = send({ path: '/hang-until-aborted', signal: abort.signal });
      while (!hasArrived('/hang-until-aborted')) await systemClock.sleep(1);
      abort.abort();
      await expect(sent).rejects.toMatchObject({ code: 'http-aborted', canRetry: false });
      await expect(send({ path: '/aborted', signal: abort.signal })).rejects.toMatchObject({ code: 'http-aborted' });
      expect((await send({})).status).toBe(418);
      expect(hasArrived('/aborted')).toBe(false);
    });

    test('a service that nobody knows is http-unreachable', async () => {
      await expect(send({ service: 'nobody' })).rejects.toMatchObject({ code: 'http-unreachable', canRetry: true });
    });
  });
}
