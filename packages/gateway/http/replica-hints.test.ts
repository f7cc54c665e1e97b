import { afterEach, expect, test } from '@jest/globals';
import { keyedChannel } from '@tradewind/chassis/hints/channels.ts';
import { HintOutlet } from '@tradewind/chassis/hints/outlet.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { ReplicaHints } from './replica-hints.ts';

const FAMILY = 'outcome:bookings';
const channel = keyedChannel(FAMILY, 'booking-1');
const closing: (() => unknown)[] = [];
afterEach(() => Promise.all(closing.splice(0).map((close) => close())));

async function startReplica(givesHints = true) {
  const outlet = new HintOutlet(localWakeup(), clock);
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const service = { name: 'bookings', problems: {}, routes: givesHints ? [outlet.route] : [] };
  const { url, stop } = await listen(createServiceHandler(service, runtime), { port: 0, clock });
  closing.push(stop);
  return { url, outlet };
}

function follow(...replicas: { url: string }[]) {
  const http = createUndiciHttpClient({ clock });
  const hints = new ReplicaHints({
    http,
    clock,
    replicasOf: (service) => (service === 'bookings' ? replicas.map(({ url }) => url) : []),
  });
  closing.push(() => (hints.close(), http.close()));
  const next = (name: string) => new Promise<void>((resolve) => hints.listen(name, resolve));
  return { hints, next };
}

test('a waiter is told by the replica that commits, and polls again when a replica stops', async () => {
  const [one, other] = [await startReplica(), await startReplica()];
  const { hints, next } = follow(one, other);
  expect(hints.expect(channel)).toBe(false);
  await waitUntil('both streams', () => hints.expect(channel));
  const unasked = keyedChannel('folded:bookings.status', 'booking-1');
  for (const each of [unasked, channel]) other.outlet.wake(each);
  await next(channel);
  expect([hints.originOf(channel), hints.originOf(unasked)]).toEqual([other.url, undefined]);
  one.outlet.close();
  await next(FAMILY);
  expect(hints.expect(channel)).toBe(false);
});

test('waiters poll beside a replica of a release without hints, and for a service whose replicas are unknown', async () => {
  const { hints, next } = follow(await startReplica(false), await startReplica());
  hints.expect(channel);
  await next(FAMILY);
  expect(
    [channel, keyedChannel('outcome:rooms', 'a'), 'view:bookings.status'].map((each) => hints.expect(each)),
  ).toEqual([false, false, false]);
});
