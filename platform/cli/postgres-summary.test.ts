import { expect, test } from '@jest/globals';
import { formatPlatformSummary } from './platform-summary.ts';
import { formatPostgres, summarizePostgres, type PostgresSummary } from './postgres-summary.ts';

const last = '2030-01-31T02:00:00Z';

test.each<[Partial<PostgresSummary>, RegExp]>([
  [{ backups: { last } }, /database +3\/3 +12 h ago.*Every service is ready\.$/s],
  [{}, /database +3\/3 +none.*Every service is ready\.$/s],
  [{ backups: {} }, /has no base backup of the last day: tradewind backup$/],
  [{ backups: { last: '2030-01-30T02:00:00Z' } }, /36 h ago.*has no base backup of the last day/s],
  [{ backups: { last, backupFailure: 'exit status 2' } }, /could not take its last base backup: exit status 2$/],
  [{ backups: { last, archiveFailure: 'exit status 4' } }, /cannot archive its WAL: exit status 4$/],
  [{ backups: { last }, hasPrimary: true, archiveWaitSeconds: 5 }, /Every service is ready\.$/],
  [{ backups: { last }, archiveWaitSeconds: 300 }, /has waited 5 min for its bucket, so new writes have no backup\.$/],
  [{ hasPrimary: false }, /database has no primary, and takes no writes\.$/],
  [{ ready: 2 }, /database has 2 of 3 instances\.$/],
])('the status of a cluster with %j', (state, said) => {
  const postgres = [{ cluster: 'database', ready: 3, wanted: 3, ...state }];
  expect(formatPlatformSummary({ services: { rooms: 'ready' }, postgres }, Date.parse('2030-01-31T14:00Z'))).toMatch(
    said,
  );
});

test('status names the first second that a restore accepts', () => {
  const parameters = { barmanObjectName: 'backups', serverName: 'database' };
  const archive = { parameters, firstBackup: '2030-01-01T02:00:00Z' };
  const cluster = { name: 'database', spec: { instances: 1 }, primary: 'database-1', ready: 1, archive };
  expect(formatPostgres([summarizePostgres(cluster, {})], 0)).toContain('2030-01-01T02:00:01.000Z');
});
