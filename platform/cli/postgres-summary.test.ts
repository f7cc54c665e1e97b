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
  [{ backups: { last, failed: ['a', 'b'] } }, /failed base backups in its bucket \(a, b\), .*: tradewind backup$/],
  [{ backups: { last, failedAt: last } }, /had a base backup fail at 2030-01-31T02:00:00Z: tradewind backup$/],
  [{ leftovers: { scratch: { name: 'scratch-database', since: last } } }, /12 h ago.* scratch-database\n.*ready\.$/s],
  [{ leftovers: { databases: ['a_replaced_1'] } }, /was replaced.*database-rw -- dropdb a_replaced_1\n.*ready\.$/s],
  [{ leftovers: { databases: ['a.incoming'] } }, /is an unfinished copy/],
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

test('a base backup that failed in its last upload does not count as the last backup', () => {
  const archive = { parameters: { barmanObjectName: 'backups', serverName: 'database' }, lastBackup: last };
  const cluster = { name: 'database', spec: { instances: 1 }, primary: 'database-1', ready: 1, archive };
  const backups = [
    { id: 'a', status: 'DONE', end: '2030-01-30T02:00:00.5+00:00' },
    { id: 'b', status: 'FAILED', end: last },
  ];
  expect(summarizePostgres(cluster, { listing: { backups } }).backups).toEqual({
    first: '2030-01-30T02:00:01.000Z',
    last: '2030-01-30T02:00:00Z',
    failed: ['b'],
  });
});

test('a restore that is not whole is told while no service answers', () => {
  const postgres = [{ cluster: 'database', ready: 1, wanted: 1, restoreFault: 'was not restored whole' }];
  expect(formatPlatformSummary({ postgres }, 0)).toMatch(/The PostgreSQL cluster database was not restored whole$/);
});
