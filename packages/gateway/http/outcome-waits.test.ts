import { expect, test } from '@jest/globals';
import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { OUTCOME_PENDING } from '@tradewind/declaration/routes/prefer-wait.ts';
import { VirtualClock } from '../../../test/virtual-clock.ts';
import { OutcomeWaits } from './outcome-waits.ts';

const PENDING: HttpResponse = { status: 202, headers: { [OUTCOME_PENDING]: 'its-channel' }, body: Buffer.from('') };

/** Waits for a saga that is decided after 70 ms. @returns the times at which the service is asked again */
async function waitFor({ isComplete, isHinted }: { isComplete: boolean; isHinted: boolean }): Promise<number[]> {
  const [clock, wakeup, asked] = [new VirtualClock(), localWakeup(), [] as number[]];
  const begun = clock.elapsed();
  const ask = async () => {
    asked.push(clock.elapsed() - begun);
    return clock.elapsed() - begun < 70 ? PENDING : { ...PENDING, status: 200 };
  };
  if (isHinted) clock.after(70, () => wakeup.wake('its-channel'));
  const waits = new OutcomeWaits({
    ask,
    clock,
    timeoutMs: 1_000,
    limit: 1,
    hints: { wakeup, isComplete: () => isComplete },
  });
  const raw = { method: 'POST', path: '/loaves', headers: { prefer: 'wait=5' }, body: Buffer.from('') };
  const request = { ...raw, service: 'oven', deadline: 0 };
  expect(
    (await waits.wait({ raw, request, caller: { role: 'anonymous' }, party: { tenant: '', caller: '' } }, PENDING))
      .status,
  ).toBe(200);
  return asked;
}

test('a gateway in the only process asks once, when the outcome is hinted', async () => {
  expect(await waitFor({ isComplete: true, isHinted: true })).toEqual([70]);
  expect(await waitFor({ isComplete: true, isHinted: false })).toEqual([500]);
});

test('a gateway among other processes polls as well', async () => {
  expect(await waitFor({ isComplete: false, isHinted: true })).toEqual([20, 40, 60, 70]);
  expect(await waitFor({ isComplete: false, isHinted: false })).toEqual([20, 40, 60, 80]);
});
