import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { newEvent, TOPIC } from '../conformance/harness.ts';
import { buildSearchIndexes } from './search-indexes.ts';
import { openPostgresEventStore } from './store.ts';

test('a store with the index of values takes any data, and finds whole values at any depth', async () => {
  const { url, drop } = await testDatabase();
  const store = await openPostgresEventStore({ url, topic: TOPIC, name: 'test', clock });
  const odd = 'é "\\u0000{,}\n🎉';
  const having = [odd, { a: [[{ b: odd }]] }, { id: 42 }, { id: 1e21 }];
  const lacking = [null, {}, { [odd]: true }, { a: `${odd}!`, b: '42', c: 5e-324, d: 'x'.repeat(100_000) }];
  try {
    expect(await store.findMentions?.([odd], 0, 10)).toBeUndefined();
    await buildSearchIndexes(url, ['events_by_value'], { clock, logger: systemLogger({ level: 'silent' }) });
    const events = [...lacking, ...having].map((data, n) => ({ ...newEvent(n), data }));
    await store.append([{ stream: 's', expected: 0, events }]);
    expect((await store.findMentions?.([odd, 42, 1e21], 0, 10))?.map(({ event }) => event.data)).toEqual(having);
  } finally {
    await store.close().finally(drop);
  }
});
