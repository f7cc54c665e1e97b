import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import pg from 'pg';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { testDatabase } from '../../test/harness/database.ts';
import { ServiceResources } from './resources.ts';
import { createRetryWindow } from './startup-retry.ts';

test('a database that has answered and is then dropped is reported as refused, whatever the adapter throws', async () => {
  const world = { clock, random: seededRandom(1), logger: pino({ level: 'silent' }), metrics: new Registry() };
  const resources = new ServiceResources('test', world, createRetryWindow(20_000, world));
  const { url, drop } = await testDatabase();
  await resources.awaitMove(url);
  await drop();
  const opening = resources.openDatabase(url, async () => {
    const client = new pg.Client(url);
    await client.connect();
    return { close: () => client.end() };
  });
  await expect(opening).rejects.toMatchObject({ code: 'server-refused' });
});
