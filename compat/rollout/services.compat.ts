import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { readFormat } from '@tradewind/chassis/postgres/fence.ts';
import { FORMAT } from '@tradewind/chassis/postgres/standard.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { taskTopologyOf } from '@tradewind/core/services/access.ts';
import { withComposeServers } from '@tradewind/run/compose/platform.ts';
import { createServerAccess, toConnectionInfo, toServerConnections } from '@tradewind/run/compose/servers/access.ts';
import { generateServerFiles } from '@tradewind/run/compose/servers/generate.ts';
import { openBrokers } from '@tradewind/run/running-system/brokers.ts';
import type { ConnectionInfo } from '@tradewind/run/running-system/connection-info.ts';
import { openLedger } from '@tradewind/run/running-system/ledger.ts';
import { localKeysUrl } from '@tradewind/run/running-system/personal-keys.ts';
import { countAttempts } from '@tradewind/shop/load/attempts.ts';
import { findOrders } from '@tradewind/shop/load/find-orders.ts';
import { acknowledgedOrders } from '@tradewind/shop/load/load-run.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { PATIENCE_MS, prepareShop } from '../../e2e/harness/shop-under-load.ts';
import { withBed, type Bed } from '../../test/bed/bed.ts';
import { Project } from '../../test/bed/project.ts';
import { OVERLAP_MS } from '../../test/bed/running-system.ts';
import { reserveCompose } from '../../test/bed/topologies/compose.ts';
import { nodeOf, today, versionOf } from '../../test/bed/versions.ts';
import { sql, withClient } from '../../test/harness/database.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { say } from '../harness/progress.ts';
import { formatOf, rolloutRelease } from '../harness/scope.ts';
import { killHalfway } from './failing-job.ts';
import { sayPause } from './figures.ts';

const RUN = 'rollout';
const ORDERS_A_PHASE = 60;

const release = await versionOf(rolloutRelease);
const format = formatOf(rolloutRelease);

test(
  `the shop on Kafka and RabbitMQ is upgraded from ${release.name} under load, service by service, after a migration and a start have failed`,
  () =>
    withBed(RUN, async (bed) => {
      const { fleet, load, reach } = await startShop(bed);
      const url = (service: string) => fleet.environmentOf(service)['DATABASE_URL']!;
      const startToday = (service: string, program: string, env = {}) =>
        new Project(bed, today.root, { checkout: today, env: { ...fleet.environmentOf(service), ...env } }).launch(
          nodeOf(today),
          path.join('services', service, program),
        );
      const phase = async (what: string, change: () => Promise<unknown>) => {
        say(what);
        await change();
        const goal = load.settled + ORDERS_A_PHASE;
        await waitUntil('orders that settle', () => load.settled >= goal, { withinMs: PATIENCE_MS });
      };

      await load.start();
      bed.defer(() => load.stop());
      await phase('A migration is killed halfway', () =>
        killHalfway(url('orders'), () => startToday('orders', 'migrate/main.ts')),
      );
      await phase('The migrations run to their end', async () => {
        for (const { name } of shop.services)
          expect(await startToday(name, 'migrate/main.ts').ended).toMatchObject({ code: 0 });
      });
      await phase("Today's orders cannot start, since Kafka refuses its password", async () => {
        expect(await startToday('orders', 'main.ts', { KAFKA_PASSWORD: 'mistyped' }).ended).toMatchObject({ code: 2 });
      });
      await phase(`orders of ${release.name} restarts`, () =>
        fleet.stop('orders', release).then(() => fleet.start('orders', release)),
      );
      expect(await withClient(url('orders'), readFormat)).toBe(format);

      const beganAt = new Date();
      for (const service of serviceNames)
        await phase(`${service} is replaced`, async () => {
          await fleet.start(service, today);
          await sleep(OVERLAP_MS);
          await fleet.stop(service, release);
        });
      expect(await withClient(url('orders'), readFormat)).toBe(FORMAT);
      await phase(`Each service of ${release.name} starts again`, async () => {
        for (const { name } of shop.services) fleet.processOf(name, release).start();
        const isReady = () => fleet.processOf('orders', release).isReady();
        await sleep(15_000);
        if (format < FORMAT) expect(await isReady()).toBe(false);
        else await waitUntil(`orders of ${release.name} serves again`, isReady, { withinMs: PATIENCE_MS });
        await Promise.all(shop.services.map(({ name }) => fleet.stop(name, release)));
      });
      await load.stop();

      const ledger = await openLedger(shop, reach);
      const check = () => ledger.check(() => acknowledgedOrders(load));
      const verdict = await waitUntilSettled(check, { clock, waitMs: PATIENCE_MS }).finally(() => ledger.close());
      const counts = countAttempts(load.attempts, await findOrders(reach.databases, RUN));
      say(`Orders: ${JSON.stringify(counts)}\nRequests that were sent again: ${JSON.stringify(load.resends)}`);
      say(formatCheckResult(verdict));
      await sayPause(url('orders'), beganAt);
      expect(load.anomalies).toEqual([]);
      expect(counts).toMatchObject({ refused: 0, lost: 0, unexpected: 0, twice: 0 });
      expect(verdict).toMatchObject({ holds: true, inFlight: 0, parkedRecords: [] });
      expect(await listDeadLetters(reach)).toEqual([]);
      expect(
        await sql(url('orders'), `select from events where envelope -> 'data' ->> 'reason' = 'step-timed-out'`),
      ).toEqual([]);
    }),
  1_800_000,
);

/** Starts the servers of compose, and the release's shop on them. */
async function startShop(bed: Bed) {
  const { name: project, ports, folder } = await reserveCompose(new Project(bed, 'shop'));
  await withComposeServers(
    { system: shop, data: path.dirname(folder), port: 0, project, ports, say },
    async () => undefined,
  );
  const generated = await generateServerFiles({ ...shop, listeners: [] }, folder, Date.now());
  const access = createServerAccess(generated, ports);
  const servers = toServerConnections(access, generated, 'kafkajs');
  return {
    ...(await prepareShop(bed, { run: RUN, versions: [release, today], servers })),
    reach: { ...toConnectionInfo(shop, access), personalKeys: localKeysUrl(bed.folder) },
  };
}

async function listDeadLetters(reach: ConnectionInfo): Promise<unknown[]> {
  const brokers = await openBrokers(reach);
  const queues = shop.services.flatMap((each) => taskTopologyOf(each).queues);
  const lists = Promise.all(queues.map(({ name }) => brokers.tasks.deadLetters(name, 10)));
  return (await lists.finally(() => brokers.close())).flat();
}
