import { expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { systemClock } from '../../system/clock.ts';
import { serveAdmin } from './admin.ts';

test('the admin port serves metrics and health, and nothing else', async () => {
  const metrics = new Registry();
  const admin = await serveAdmin({ unreadyReasons: () => Promise.reject(new Error('broken')) }, metrics, {
    port: 0,
    clock: systemClock,
  });
  const status = async (path: string) => (await fetch(admin.url + path)).status;
  expect([
    await status('/metrics'),
    await status('/health/live'),
    await status('/health/ready'),
    await status('/orders'),
  ]).toEqual([200, 200, 503, 404]);
  await admin.stop();
});
