import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { testDatabase } from '../../test/database.ts';
import { ServiceResources } from './resources.ts';
import { createRetryWindow } from './startup-retry.ts';

test('a database that has answered and is then dropped is reported as refused, not as unreachable', async () => {
  const world = { clock, random: seededRandom(1), logger: pino({ level: 'silent' }), metrics: new Registry() };
  const resources = new ServiceResources('test', world, createRetryWindow(20_000, world));
  const { url, drop } = await testDatabase();
  await resources.awaitMove(url);
  await drop();
  const opening = resources.openDatabase(url, () => openPostgresEventStore({ url, topic: 't', name: 'test', clock }));
  await expect(opening).rejects.toMatchObject({ code: 'server-refused' });
});
