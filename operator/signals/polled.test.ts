import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { Polled } from './polled.ts';

test('a source is asked once a second, and holds nobody up but the first', async () => {
  const clock = new VirtualClock();
  let asked = 0;
  const polled = new Polled({
    clock,
    everyMs: 1_000,
    async ask() {
      const question = (asked += 1);
      await clock.sleep(300);
      if (question === 2) throw new Error('no answer');
      return question;
    },
  });
  const read = async () => {
    const begun = clock.elapsed();
    const answer = await polled.read().catch((error: Error) => error.message);
    return [answer, clock.elapsed() - begun];
  };
  expect(await read()).toEqual([1, 300]);
  expect(await read()).toEqual([1, 0]);
  await clock.sleep(700);
  expect(await read()).toEqual([1, 0]);
  await clock.sleep(301);
  expect(await read()).toEqual(['no answer', 0]);
  await clock.sleep(700);
  await read();
  await clock.sleep(301);
  expect(await read()).toEqual([3, 0]);
  expect(asked).toBe(3);
});
