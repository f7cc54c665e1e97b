import { expect, test } from '@jest/globals';
import { testDatabase } from '../../../test/harness/database.ts';
import { openClosures } from './closures.ts';

test('the closed tenants are fetched again only after a change', async () => {
  const { url, drop } = await testDatabase();
  const closures = await openClosures(url);
  const north = { tenant: 'north', state: 'suspended', by: 'olga', at: '2027-01-01T00:00:00.000Z' } as const;
  await closures.advance(north);
  expect(await closures.list()).toBe(await closures.list());
  await closures.resume('north');
  expect(await closures.list()).toEqual([]);
  for (const state of ['suspended', 'deleting'] as const) {
    await closures.advance({ ...north, state });
    expect(await closures.list()).toEqual([{ ...north, state }]);
  }
  await closures.close();
  await drop();
});
