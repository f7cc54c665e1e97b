import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { withFailoverGrace } from './failover-grace.ts';
import { withHealth } from './health.ts';

function open() {
  const clock = new VirtualClock();
  const state: { reasons: string[] | 'silent' } = { reasons: [] };
  const unreadyReasons = () =>
    state.reasons === 'silent' ? new Promise<never>(() => undefined) : Promise.resolve(state.reasons);
  const handler = withHealth(() => Promise.reject(new Error('no probe')), withFailoverGrace({ unreadyReasons }, clock));
  const ask = async (agent = 'kube-probe/1.34') =>
    (await handler({ method: 'GET', path: '/health/ready', headers: { 'user-agent': agent }, body: Buffer.alloc(0) }))
      .status;
  return { clock, state, ask };
}

test('a pod stays ready for a minute without its database, and only the kubelet is told so', async () => {
  const { clock, state, ask } = open();
  await ask();
  state.reasons = ['rooms: store-unavailable', 'store-unchecked', 'starting'];
  await clock.sleep(59_000);
  expect([await ask(), await ask('undici')]).toEqual([200, 503]);
  await clock.sleep(1_000);
  expect(await ask()).toBe(503);
});

test('a silent database does not make the probe time out', async () => {
  const { state, ask } = open();
  await ask();
  state.reasons = 'silent';
  expect(await ask()).toBe(200);
});

test.each([[['draining']], [['store-unavailable', 'store-behind-log']]])('%j is told at once', async (reasons) => {
  const { state, ask } = open();
  await ask();
  state.reasons = reasons;
  expect(await ask()).toBe(503);
});

test('a pod that has never had its database is not ready', async () => {
  const { state, ask } = open();
  state.reasons = ['store-unavailable'];
  expect(await ask()).toBe(503);
});
