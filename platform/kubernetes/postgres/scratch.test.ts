import { readFileSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, test } from '@jest/globals';
import { useStandIn } from '../../../test/harness/stand-in.ts';
import { HEALTHY } from './resources.ts';
import { withScratch } from './scratch.ts';

/** Stands in for kubectl. The scratch cluster becomes healthy once it is created with the limit that its backups need. */
const KUBECTL = `#!/bin/sh
cd "$(dirname "$0")"
case "$*" in
  *create*) cat >created ;;
  *'get clusters'*) if grep -q '"max_connections":"250"' created; then cat healthy; else echo '{}'; fi ;;
  *'get pods'*scratch-database*) cat pods ;;
  *logs*--previous*) cat previous ;;
  *logs*) cat log ;;
  *get*) echo 'no answer' >&2; exit 1 ;;
esac`;

const at = useStandIn('kubectl', KUBECTL);
const put = (name: string, text: string) => writeFileSync(at(name), text);

/** Restores a cluster whose pod replays its backups in an init container, and has the given log. */
function restore(replay: object, log: string): Promise<string> {
  const status = { phase: 'Pending', initContainerStatuses: [{ name: 'bootstrap-instance', ...replay }] };
  put('pods', JSON.stringify({ items: [{ metadata: { name: 'scratch-database-1' }, status }] }));
  put('log', log);
  const parameters = { barmanObjectName: 'database', serverName: 'database.1' };
  const archive = { parameters, firstBackup: '2030-01-01T00:00:00Z' };
  const source = { name: 'database', spec: { instances: 3 }, primary: 'database-1', ready: 3, archive };
  const work = { signal: AbortSignal.timeout(20_000), say: () => undefined, show: () => undefined };
  const readCreated = () => Promise.resolve(readFileSync(at('created'), 'utf8'));
  return withScratch({ context: 'none', namespace: 'hotel' }, { source, to: undefined }, work, readCreated);
}

beforeEach(() => {
  put('healthy', JSON.stringify({ status: { readyInstances: 1, phase: HEALTHY } }));
});

test('a replay that pauses for a higher limit is started again with that limit', async () => {
  const created = await restore(
    { restartCount: 0, state: { running: {} } },
    'max_connections = 100 is a lower setting than on the primary server, where its value was 250.',
  );
  expect(JSON.parse(created)).toMatchObject({ spec: { postgresql: { parameters: { max_connections: '250' } } } });
});

test('a replay that keeps failing ends the restore with the cause from its previous run', async () => {
  put('previous', 'ERROR: Access Denied"');
  const restored = restore({ restartCount: 3, state: { running: {} } }, 'Starting the restore');
  await expect(restored).rejects.toThrow('scratch-database does not start from the backups: Access Denied');
});
