import { expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { SlowFailures } from './slow-failures.ts';

test('five commands that have failed slowly are repeated at once, beside any number of new ones', async () => {
  const { Make: command } = contract('maker', { commands: { Make: z.object({}) } });
  const clock = new VirtualClock();
  const failures = new SlowFailures(clock);
  const play = async (keys: string) => {
    let called = '';
    const hang = (key: string) => ((called += key), clock.sleep(5_000).then(() => Promise.reject(new Error('504'))));
    await Promise.allSettled([...keys].map((key) => failures.run({ key, command }, () => hang(key))));
    return called;
  };
  expect([await play('abcdefg'), await play('abcdefgXY'), await play('fg')]).toEqual(['abcdefg', 'abcdeXY', 'fg']);
});
