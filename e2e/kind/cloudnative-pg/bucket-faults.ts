import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { BackedUp } from '@tradewind/kubernetes/postgres/back-up.ts';
import type { Rehearsal } from '@tradewind/kubernetes/postgres/rehearse.ts';
import { OBJECT_STORES, readClusters } from '@tradewind/kubernetes/postgres/resources.ts';
import type { Stage } from '../own-system/scenes.ts';
import { administer } from './stage.ts';

/** The plugin keeps an ObjectStore for ten seconds. */
const CACHED_MS = 12_000;
const NEW_WAL_FILE = 'select pg_current_xact_id() as id \\gset\nselect pg_walfile_name(pg_switch_wal() - 1);';

/** Runs `act` while the cluster `database` reaches its bucket through a proxy, which refuses the requests that match. */
async function whileRefusing<Result>(cluster: Cluster, refused: RegExp, act: () => Promise<Result>) {
  const s3 = new URL(process.env['S3_ENDPOINT'] ?? '');
  const proxy = createServer((asked, answer) => {
    const { method, url: path, headers } = asked;
    if (refused.test(`${method} ${path}`)) return void asked.resume().once('end', () => answer.writeHead(403).end());
    const passed = request(s3, { method, path, headers }, (got) => {
      got.pipe(answer.writeHead(got.statusCode ?? 502, got.headers));
    });
    asked.pipe(passed.on('error', () => answer.destroy()));
  });
  // The NetworkPolicy admits only the port of the bucket.
  const gateways = execFileSync('docker', ['network', 'inspect', 'kind', '--format={{json .IPAM.Config}}']);
  const host = /"Gateway":"([\d.]+)"/.exec(String(gateways))?.[1];
  await once(proxy.listen(Number(s3.port), host ?? assert.fail('the network kind has no gateway')), 'listening');
  const pointAt = async (endpointURL: string) => {
    const patch = JSON.stringify({ spec: { configuration: { endpointURL } } });
    // A restore reads the bucket through an object store of its own.
    for (const store of ['database', 'database.restore'])
      await kubectl(cluster, ['patch', OBJECT_STORES, store, '--type=merge', '--field-manager=helm', '-p', patch]);
    await sleep(CACHED_MS);
  };
  try {
    await pointAt(`http://${host}:${s3.port}`);
    return await act();
  } finally {
    await pointAt(s3.origin).finally(() => proxy.close().closeAllConnections());
  }
}

/** Fails the last upload of a base backup. */
export async function failBackup({ cluster, hotel }: Stage): Promise<string> {
  await whileRefusing(cluster, /^POST .*data\.tar.*uploadId=/, () => assert.rejects(hotel.tradewind('backup')));
  const failed = /failed base backups in its bucket \((\w+)\)/.exec(await hotel.judge('status'))?.[1];
  assert.ok(failed);
  await hotel.tradewind('restore', '--rehearse');
  const { deleted } = JSON.parse(await hotel.tradewind('backup', '--json')) as BackedUp;
  assert.match(deleted.join(), new RegExp(`^database\\.\\d+/base/${failed}$`));
  assert.doesNotMatch(await hotel.judge('status'), /base backup/);
  assert.deepEqual(
    (await readClusters(cluster)).flatMap(({ archive }) => archive?.failedAt ?? []),
    [],
  );
  return `${failed} was told, passed over and deleted`;
}

/** Refuses the download of a WAL file that has others after it. */
export async function stopReplay({ cluster, hotel }: Stage): Promise<string> {
  const file = await administer(cluster, 'postgres', NEW_WAL_FILE);
  const faultsOf = async (...flags: string[]) =>
    (JSON.parse(await hotel.judge('restore', '--rehearse', '--json', ...flags)) as Rehearsal).faults.join('\n');
  return whileRefusing(cluster, new RegExp(`^(GET|HEAD) [^?]*${file}`), async () => {
    const [toEnd, toTime] = [await faultsOf(), await faultsOf('--to', '1s')];
    assert.match(toEnd, /the replay stopped before \w+, the archive's last WAL file/);
    assert.match(toTime, /the replay stopped before the chosen time, since the bucket failed/);
    return `${toEnd}; ${toTime}`;
  });
}
