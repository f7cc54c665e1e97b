import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { Browser, Page } from 'playwright-core';
import { launchBrowser } from '../../test/harness/browser.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { bundle, type Bundle } from './bundle.ts';
import { mountConsole, type ConsoleSources } from './mount.ts';
import type { CalledService, ReplicaCondition } from './status.ts';

jest.setTimeout(60_000);

const conditions = new Map<string, ReplicaCondition>([
  ['orders', 'running'],
  ['orders-2', 'running'],
]);
const orders = (): CalledService => ({
  service: 'orders',
  replicas: [...conditions].map(([name, condition]) => ({
    name,
    condition,
    requests: 1,
    inFlight: 0,
    active: condition === 'running',
  })),
  breakers: [
    { caller: 'gateway', state: 'closed' },
    { caller: 'shop', state: 'half-open' },
  ],
  refused: 12,
});
const sources: ConsoleSources = {
  system: { name: 'sample', routes: [], services: [], links: [], sagas: [], views: [], schedules: [], reactions: [] },
  brokers: () => Promise.reject(new Error('The replicas need no broker.')),
  status: () =>
    Promise.resolve({
      at: 1,
      counts: {},
      overdue: [],
      queues: [],
      groups: [],
      outboxes: [],
      brokers: { log: 'l', tasks: 't' },
    }),
  ledger: () => Promise.resolve({ holds: true, inFlight: 0, verdict: 'holds', lines: [], remarks: [] }),
  token: () => Promise.resolve('token'),
  replicas: () =>
    Promise.resolve({
      services: [orders()],
      gateways: [
        { name: 'gateway', condition: 'running', restarts: 2, serves: false },
        { name: 'gateway-2', condition: 'running', restarts: 0, serves: true },
      ],
    }),
};

let files: Bundle;
let browser: Browser;
const servers: ListeningServer[] = [];

/** Opens the console with these data sources. */
async function open(known: ConsoleSources): Promise<Page> {
  const answer = { status: 200, headers: { 'content-type': 'application/json' }, body: '{"items":[]}' };
  const server = await listen(() => Promise.resolve(answer), {
    port: 0,
    clock,
    mounts: (app) => mountConsole(app, files, known),
  });
  servers.push(server);
  const page = await browser.newPage({ viewport: { width: 390, height: 844 } });
  await page.goto(`${server.url}/console#/replicas`);
  return page;
}

describeWith('chromium', () => {
  beforeAll(async () => {
    [files, browser] = await Promise.all([bundle(), launchBrowser()]);
  });
  afterAll(async () => {
    await browser.close();
    await Promise.all(servers.map((each) => each.stop()));
  });

  test('a replica is made to hang by its button, and is seen to be ejected', async () => {
    const page = await open({
      ...sources,
      control(name, action) {
        if (action === 'hang') conditions.set(name, 'hung');
        return true;
      },
    });
    const second = page.getByRole('list', { name: 'orders', exact: true }).getByRole('listitem').last();
    await second.getByText('running').waitFor();
    await page.getByRole('button', { name: 'Hang orders-2' }).click();
    await second.getByText('hung').waitFor();
    await second.getByText('ejected').waitFor();
    await page.getByText('breaker of shop half-open').waitFor();
    const gateways = page.getByRole('list', { name: 'gateway', exact: true }).getByRole('listitem');
    expect(await gateways.first().textContent()).toMatch(/^gatewayrunningpassiverestarted 2×/);
    expect(await gateways.last().textContent()).toMatch(/^gateway-2runningactive/);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  });

  test('where the console may stop nothing, it has no buttons for it and says so', async () => {
    const page = await open(sources);
    await page.getByText('The console may not stop pods here. kubectl can.').waitFor();
    expect(await page.getByRole('button', { name: /orders-2/ }).count()).toBe(0);
  });
});
