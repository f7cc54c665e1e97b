import { expect, test } from '@jest/globals';
import { SharedPool } from '@tradewind/chassis/postgres/shared/pool.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { readSettings } from '@tradewind/core/services/runtime/create-service.ts';
import { bookingService } from '@tradewind/upkeep/ledger/conformance/inn.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { testDatabase } from '../../test/harness/database.ts';
import { openStorage } from './open-storage.ts';
import { ServiceResources } from './resources.ts';

test('on a shared pool, a service that is migrated opens no connection of its own', async () => {
  const world = { clock, random: seededRandom(1), logger: pino({ level: 'silent' }) };
  const { url, drop } = await testDatabase();
  const open = async (sessionUrl: string) => {
    const pool = new SharedPool({ url, sessionUrl, connections: 1 });
    const resources = new ServiceResources(
      'bookings',
      { ...world, metrics: new Registry() },
      { ...world, until: 0, signal: AbortSignal.abort() },
    );
    const options = { url: () => pool.urlOf('bookings'), settings: readSettings(bookingService, {}), embedded: true };
    try {
      return await openStorage(bookingService, options, resources);
    } finally {
      await resources.close();
      await pool.close();
    }
  };
  const nowhere = `${new URL('/missing', url).href}${new URL(url).search}`;
  await expect(open(nowhere)).rejects.toMatchObject({ code: 'server-refused' });
  await open(url);
  await expect(open(nowhere)).resolves.toMatchObject({ store: expect.anything(), lot: expect.anything() });
  await drop();
});
