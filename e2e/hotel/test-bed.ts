import { rmSync } from 'node:fs';
import path from 'node:path';
import { readAnnouncement } from '@tradewind/running-system/data-folder.ts';
import { findContainers } from '@tradewind/compose/servers/containers.ts';
import { composeDown, defaultPorts } from '@tradewind/compose/servers/docker.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { createLocalLoad } from '@tradewind/shop/load/load-run.ts';
import { prepareCompose, RETRY_WINDOW_MS, toVariables } from '../harness/compose-test-bed.ts';
import { faultTargetsOf } from '../harness/faults.ts';
import type { LocalTestBed } from '../harness/test-bed.ts';
import { packTradewind, UsersProject } from '../harness/users-project.ts';
import { Deployment } from './deployment.ts';
import { createHotelPlan, hotelApi } from './load.ts';
import { readBookings } from './stored-bookings.ts';

/**
 * Installs the hotel from the tarball, outside of the checkout, and deploys it to compose by the installed command.
 * @param name prefix for containers and folder.
 * @param seed decides what clients do
 */
export async function openHotelTestBed(name: string, seed = 1): Promise<LocalTestBed> {
  const { data: folder, project: containers = '', ports = defaultPorts } = await prepareCompose(`hotel-${name}`);
  const data = path.join(folder, 'hotel/.tradewind');
  const servers = { name: containers, folder: path.join(data, 'compose'), ports };
  const env = { ...toVariables(ports), PROJECT: containers, DATA: data, PORT: '0', TOPOLOGY: 'compose' };
  const project = new UsersProject(path.join(folder, 'hotel'), env);
  await project.install(await packTradewind(folder));
  project.copyExample('hotel');
  const deployment = new Deployment(project);
  const stop = () => deployment.stop().then(() => composeDown(servers, { volumes: true }));
  try {
    const services = await deployment.waitUntilUp();
    const { gateway = '', databases = {} } = readAnnouncement(data) ?? {};
    const token = await project.tradewind('token', '--role', 'operator', '--ttl', '24h');
    const access = { origin: () => gateway, token: () => Promise.resolve(token), persist: RETRY_WINDOW_MS };
    const testBed: LocalTestBed = {
      targets: faultTargetsOf({ services, containers: await findContainers(servers) }),
      acknowledged: [],
      failed: process.env.E2E_LOGS === '1',
      createLoad: (run, perSecond) =>
        createLocalLoad({ ...access, api: hotelApi, plan: createHotelPlan(seed, run), run, perSecond }),
      checkLedger: () => checkLedger(project, testBed.acknowledged),
      findOrders: (run) => readBookings(databases.bookings ?? '', `${run}-`),
      countTimedOut: async () => (await readBookings(databases.bookings ?? '')).timedOut,
      describePending: async () => `${deployment.said}\n${await project.judge('status').catch(String)}`,
      async close() {
        await stop();
        if (testBed.failed) process.stdout.write(`What the services said is in ${data}/logs\n`);
        else rmSync(folder, { recursive: true });
      },
    };
    return testBed;
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  }
}

async function checkLedger(project: UsersProject, acknowledged: string[]): Promise<CheckResult> {
  project.write('acknowledged.txt', acknowledged.join('\n'));
  return JSON.parse(
    await project.judge('ledger', 'check', '--json', '--acknowledged', 'acknowledged.txt'),
  ) as CheckResult;
}
