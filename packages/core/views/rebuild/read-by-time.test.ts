import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { message, messageNumber } from '@tradewind/log/conformance/harness.ts';
import type { Log } from '@tradewind/log/port.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { testDatabase } from '../../../../test/harness/database.ts';
import { readByTime } from './read-by-time.ts';

test('a replay of large events holds a few megabytes of them at a time, and gets each once', async () => {
  const { url, drop } = await testDatabase();
  const log = await openPostgresLog({ url, clock, random, wakeup: localWakeup() });
  try {
    await log.ensureTopics([{ name: 'large', partitions: 4 }]);
    for (let n = 0; n < 30; n += 1)
      await log.publish('large', [message(`key-${n}`, n, { n, text: 'x'.repeat(700_000) })]);
    const ranges = (await log.ends('large')).map(({ partition, next }) => ({
      topic: 'large',
      partition,
      from: 0,
      to: next,
    }));
    const [pages, batches] = [[] as number[], [] as number[][]];
    const read: Log['read'] = (...page) => log.read(...page).then((records) => (pages.push(records.length), records));
    for await (const batch of readByTime({ read }, ranges, 500)) batches.push(batch.map(messageNumber));
    expect(Math.max(...pages)).toBe(3);
    expect(batches.map(({ length }) => length)).toEqual([6, 6, 6, 6, 6]);
    expect(new Set(batches.flat()).size).toBe(30);
  } finally {
    await log.close();
    await drop();
  }
});
