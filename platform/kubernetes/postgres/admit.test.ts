import { readFileSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, test } from '@jest/globals';
import { runTradewind } from '../../../test/harness/run-tradewind.ts';
import { useStandIn } from '../../../test/harness/stand-in.ts';

/** Stands in for kubectl. It answers from the files beside it, and notes what would change the cluster. */
const KUBECTL = `#!/bin/sh
cd "$(dirname "$0")"
case "$*" in
  *'get clusters'*) cat clusters ;;
  *'get databases'*) cat databases ;;
  *'get objectstores'*) echo '{ "items": [], "spec": { "configuration": { "destinationPath": "s3://b", "s3Credentials": {} } } }' ;;
  *'get pods'*) cat pods ;;
  *python3*) cat listing ;;
  *--dbname=postgres*) cat >/dev/null; cat timelines ;;
  *psql*) cat >/dev/null; echo "$*" | grep -o 'home=[^ ]*' >>changes ;;
  *annotate*) echo admitted >>changes ;;
esac`;

const at = useStandIn('kubectl', KUBECTL);
const put = (name: string, value: unknown) => writeFileSync(at(name), JSON.stringify(value));
const changes = () => readFileSync(at('changes'), 'utf8').split('\n').filter(Boolean);
const recover = (...flags: string[]) => runTradewind('', ['--topology=kind', '--context=none', 'recover', ...flags]);

/** Makes a cluster of `serve` whose replay has ended in the WAL file of that number, of the archive's five. */
function restore(replayed: number, { readyInstances = 1, annotations = {} } = {}): void {
  const parameters = { barmanObjectName: 'database.restore', serverName: 'database.1' };
  const spec = { externalClusters: [{ name: 'former', plugin: { parameters } }] };
  const status = { currentPrimary: 'database-1', readyInstances };
  put('clusters', { items: [{ metadata: { name: 'database', annotations }, spec, status }] });
  writeFileSync(at('timelines'), `16777216|1\t0/${replayed}000100\tno recovery target specified`);
}

beforeEach(() => {
  writeFileSync(at('changes'), '');
  const sidecar = { name: 'plugin-barman-cloud', state: { running: {} } };
  put('pods', { items: [{ metadata: { name: 'database-1' }, status: { initContainerStatuses: [sidecar] } }] });
  put('listing', { backups: [], lastWal: '000000010000000000000005' });
  const spec = { name: 'serve', owner: 'serve', cluster: { name: 'database' } };
  put('databases', { items: [{ metadata: { name: 'serve' }, spec }] });
});

test('a cluster that was restored whole is admitted, but not by a dry run', async () => {
  restore(5);
  expect([(await recover('--dry-run')).code, changes()]).toEqual([0, []]);
  expect([(await recover()).code, changes()]).toEqual([0, ['home=', 'admitted']]);
});

test.each([
  [3, 1, /was not restored whole.*--accept-short-restore/],
  [5, 0, /is still being restored/],
])('a cluster with %i of 5 WAL files and %i ready instances is refused', async (replayed, readyInstances, cause) => {
  restore(replayed, { readyInstances });
  expect(await recover()).toMatchObject({ code: 2, err: expect.stringMatching(cause) });
  expect(changes()).toEqual([]);
});

test.each([
  ['--accept-short-restore', 'home='],
  ['--drill', 'home={}'],
])('%s admits a short restore', async (flag, home) => {
  restore(3);
  expect([(await recover(flag)).code, changes()]).toEqual([0, [home, 'admitted']]);
});

test('a short restore is accepted only once', async () => {
  restore(3, { annotations: { 'tradewind.dev/admitted': 'true' } });
  expect([(await recover()).code, changes()]).toEqual([0, []]);
});
