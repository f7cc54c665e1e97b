import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { testDatabase } from '../../../test/harness/database.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import inn from '../../../test/systems/sample-inn.ts';
import { migrateService } from '../migrate.ts';

test('a migration that takes long says so, and goes on', async () => {
  const { url, drop } = await testDatabase();
  const lines: string[] = [];
  const logger = pino({ level: 'warn' }, { write: (line) => void lines.push(line) });
  // Virtual time runs ahead while the real database works.
  const retryWindow = { clock: new VirtualClock(), logger, until: 0, signal: new AbortController().signal };
  const rooms = inn.services.find((each) => typeof each !== 'string')!;
  await migrateService(rooms, () => url, retryWindow).finally(drop);
  expect(lines.join()).toContain('the database of rooms is not open yet: a migration may be running');
});
