import { expect, test } from '@jest/globals';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { revision, rollback, upgrade } from './harness/helm.ts';
import { buildImage, loadImages } from './harness/images.ts';
import { injectUnderKindLoad } from './harness/inject-under-load.ts';
import { openKindTestBed, LONG_TIMEOUTS, type KindTestBed } from './harness/kind-test-bed.ts';
import { readyPodOf } from './harness/pods.ts';

const NEXT = 'tradewind/orders:next';
const MIGRATION = 'CREATE TABLE if_only_for_this_test (at timestamptz DEFAULT now());';

/** Builds the next version of orders, with one more table. */
async function nextVersion({ cluster }: KindTestBed): Promise<void> {
  await buildImage(
    NEXT,
    [
      'FROM tradewind/orders:dev',
      'USER root',
      `RUN echo "${MIGRATION}" > packages/event-store/postgres/migrations/999_next.sql && chmod a+r packages/event-store/postgres/migrations/999_next.sql`,
      'USER 1000:1000',
    ].join('\n'),
  );
  await loadImages(cluster, [NEXT]);
}

async function tableIsThere({ cluster }: KindTestBed): Promise<boolean> {
  const {
    metadata: { name },
  } = await readyPodOf(cluster, 'postgres');
  const ask = `PGPASSWORD=$(cat $POSTGRES_PASSWORD_FILE) psql -h 127.0.0.1 "sslmode=require user=postgres dbname=orders" -Atc "SELECT to_regclass('if_only_for_this_test') IS NOT NULL"`;
  return (await kubectl(cluster, ['exec', name, '--', 'sh', '-c', ask])).trim() === 't';
}

test('an upgrade with a migration of the database, and the way back: no request fails', async () => {
  const testBed = await openKindTestBed({ timeouts: LONG_TIMEOUTS });
  const { number } = await revision(testBed.cluster);
  await nextVersion(testBed);
  await injectUnderKindLoad(testBed, {
    victim: 'release',
    how: 'upgraded, with a migration',
    unfailing: true,
    inject: async () =>
      void (await upgrade(testBed.cluster, ['orders.image.tag=next', 'gateway.settings.RATE_BURST=4001'])),
    waitUntilHealthy: () => Promise.resolve(),
  });
  expect(await tableIsThere(testBed)).toBe(true);
  await injectUnderKindLoad(testBed, {
    victim: 'release',
    how: 'rolled back',
    unfailing: true,
    inject: async () => void (await rollback(testBed.cluster, number)),
    waitUntilHealthy: () => Promise.resolve(),
  });
  expect(await revision(testBed.cluster)).toEqual({ number: number + 2, status: 'deployed' });
  await docker('image', 'rm', NEXT);
});
