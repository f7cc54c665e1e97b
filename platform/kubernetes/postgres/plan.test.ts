import { expect, test } from '@jest/globals';
import { foldersOf, planRestore, scratchOf, type RestoreRequest } from './plan.ts';
import { PLUGIN, type Database, type PostgresCluster } from './resources.ts';

const parameters = { barmanObjectName: 'database', serverName: 'database.2' };
const shared: PostgresCluster = {
  name: 'database',
  spec: {
    instances: 3,
    plugins: [{ name: PLUGIN, parameters }],
    postgresql: { synchronous: { number: 1 }, parameters: { max_connections: '500' } },
  },
  primary: 'database-1',
  ready: 3,
  archive: { parameters, firstBackup: '2030-01-01T02:00:00Z' },
};
const database = (name: string, more: Partial<Database> = {}): Database => ({
  ...{ name, resource: name, owner: name, service: name, cluster: 'database' },
  ...{ isApplied: true, recoveredBy: 'recover', movesFrom: undefined, ...more },
});
const databases = [
  database('rooms'),
  database('rooms', { cluster: 'database-rooms', movesFrom: 'database' }),
  database('payments'),
  database('provider', { service: 'payments' }),
  database('personal_keys', { service: 'personal-keys', cluster: 'personal-keys' }),
  database('loyalty', { recoveredBy: 'loyalty-recover' }),
];
const to = new Date('2030-01-02T00:00Z');

function plan(request: Partial<RestoreRequest>, state: Partial<PostgresCluster> = {}): string[] {
  const clusters = [
    { ...shared, ...state },
    { ...shared, name: 'personal-keys' },
  ];
  const steps = planRestore(
    { clusters, databases },
    { services: [], recoveredBy: 'recover', to, isRehearsal: false, ...request },
  );
  return steps.map((step) => `${step.source.name}: ${step.databases.map(({ name }) => name).join(' ')}`);
}

test.each<[Partial<RestoreRequest>, string[]]>([
  [{ services: ['payments'] }, ['database: payments provider']],
  [{}, ['database: rooms payments provider']],
  [{ isRehearsal: true }, ['database: rooms payments provider', 'personal-keys: personal_keys']],
  [{ services: ['personal-keys'] }, ['personal-keys: personal_keys']],
  [{ recoveredBy: 'loyalty-recover' }, ['database: loyalty']],
])('%j restores %j', (request, steps) => expect(plan(request)).toEqual(steps));

test.each<[string, Partial<RestoreRequest>, Partial<PostgresCluster>]>([
  ['no service room has a database; these have: rooms, payments, personal-keys', { services: ['room'] }, {}],
  ['loyalty belongs to another release', { services: ['loyalty'] }, {}],
  ['no database on CloudNativePG', { recoveredBy: 'spa-recover' }, {}],
  ['go back to 2030-01-01T02:00:01.000Z', { to: new Date('2030-01-01T02:00:00.5Z') }, {}],
  ['set postgres.backups.bucket', {}, { archive: undefined }],
  ['no base backup yet', {}, { archive: { parameters } }],
  ['the cluster database is gone', {}, { name: 'other' }],
])('a restore is refused: %s', (cause, request, state) => expect(() => plan(request, state)).toThrow(cause));

test("a scratch cluster reads its original's archive and cannot write to it, and waits for no standby", () => {
  const { spec } = scratchOf(shared, { folder: parameters, to });
  expect(spec).not.toHaveProperty('plugins');
  expect(spec.postgresql).toEqual({ parameters: { max_connections: '500' } });
  expect(spec.externalClusters).toEqual([
    { name: spec.bootstrap.recovery.source, plugin: { name: PLUGIN, parameters } },
  ]);
});

test("a scratch cluster can have higher limits than its original's", () => {
  const { spec } = scratchOf(shared, { folder: parameters, to }, { max_connections: '800' });
  expect(spec.postgresql.parameters).toEqual({ max_connections: '800' });
});

test('a scratch cluster starts from the base backup that was chosen, with or without a time', () => {
  const targets = [to, undefined].map(
    (time) =>
      scratchOf(shared, { folder: parameters, baseBackup: 'b', to: time }).spec.bootstrap.recovery.recoveryTarget,
  );
  expect(targets).toEqual([{ backupID: 'b', targetTime: to.toISOString() }, { backupID: 'b' }]);
});

test.each([
  ['a time before its first backup', new Date('2030-01-01T00:00Z'), ['database.1']],
  ['a later time, before which its own backups may all have failed', to, ['database.2', 'database.1']],
  ['the end of its archive', undefined, ['database.2']],
])('the folders of a restored cluster for %s', (_, time, folders) => {
  const former = { name: 'former', plugin: { parameters: { ...parameters, serverName: 'database.1' } } };
  const restored = { ...shared, spec: { ...shared.spec, externalClusters: [former] } };
  expect(foldersOf(restored, time).map(({ serverName }) => serverName)).toEqual(folders);
});
