import { expect, test } from '@jest/globals';
import { formatPostgres, summarizePostgres } from './postgres-summary.ts';

test('status names the first second that a restore accepts', () => {
  const parameters = { barmanObjectName: 'backups', serverName: 'database' };
  const archive = { parameters, firstBackup: '2030-01-01T02:00:00Z' };
  const cluster = { name: 'database', spec: { instances: 1 }, primary: 'database-1', ready: 1, archive };
  expect(formatPostgres([summarizePostgres(cluster, {})], 0)).toContain('2030-01-01T02:00:01.000Z');
});
