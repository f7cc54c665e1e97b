import { expect, test } from '@jest/globals';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { logErrors } from '@tradewind/log/port.ts';
import { tasksErrors } from '@tradewind/tasks/port.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { startupErrors } from './errors.ts';
import { retryUntilOpen } from './startup-retry.ts';

const logger = systemLogger({ level: 'silent' });
const failToConnect = () => Promise.reject(startupErrors.error('server-unreachable', 'nobody is there'));

function retryWindow(ms: number) {
  const clock = new VirtualClock();
  return { clock, logger, until: clock.now() + ms, signal: new AbortController().signal };
}

test('a server that does not answer is tried again, at growing intervals, until it does', async () => {
  const at = retryWindow(60_000);
  const begun = at.clock.now();
  const tries: number[] = [];
  expect(
    await retryUntilOpen(
      'it',
      async () => {
        tries.push(at.clock.now() - begun);
        return tries.length < 8 ? failToConnect() : 'open';
      },
      at,
    ),
  ).toBe('open');
  expect(tries).toEqual([0, 100, 300, 700, 1_500, 3_100, 5_100, 7_100]);
});

test('retries end with their window, and at once if the server refuses', async () => {
  await expect(retryUntilOpen('it', failToConnect, retryWindow(1_000))).rejects.toMatchObject({
    code: 'server-unreachable',
    message: 'it does not answer: nobody is there',
  });
  let tries = 0;
  await expect(
    retryUntilOpen(
      'it',
      () => {
        tries += 1;
        return Promise.reject(startupErrors.error('server-refused', 'not you'));
      },
      retryWindow(1_000),
    ),
  ).rejects.toMatchObject({ message: 'not you' });
  expect(tries).toBe(1);
});

test.each([
  startupErrors.error('server-refused'),
  logErrors.error('log-credentials-refused'),
  logErrors.error('log-forbidden'),
  tasksErrors.error('tasks-credentials-refused'),
  tasksErrors.error('tasks-forbidden'),
])('a start that waits on refusals outwaits $code, and ends with that error if it stays', async (refusal) => {
  const patient = () => ({ ...retryWindow(1_000), waitsOnRefusal: true });
  let tries = 0;
  const open = () => ((tries += 1) < 3 ? Promise.reject(refusal) : Promise.resolve('open'));
  expect(await retryUntilOpen('it', open, patient())).toBe('open');
  await expect(retryUntilOpen('it', () => Promise.reject(refusal), patient())).rejects.toBe(refusal);
});
