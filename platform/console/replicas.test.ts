import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { Browser, Page } from 'playwright-core';
import { z } from 'zod';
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
  incidents: () => Promise.resolve([]),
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

async function serve(known: ConsoleSources, tokens?: TokenVerifier): Promise<string> {
  const answer = { status: 200, headers: { 'content-type': 'application/json' }, body: '{"items":[]}' };
  const server = await listen(() => Promise.resolve(answer), {
    port: 0,
    clock,
    mounts: (app) => mountConsole(app, files, known, tokens),
  });
  servers.push(server);
  return server.url;
}

/** Opens the console with these data sources. */
async function open(known: ConsoleSources): Promise<Page> {
  const url = await serve(known);
  const page = await browser.newPage({ viewport: { width: 390, height: 844 } });
  await page.goto(`${url}/console#/replicas`);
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

  test('over plain HTTP, behind a proxy that replaces Host, the page makes keys and its buttons work', async () => {
    const control = jest.fn(() => true);
    const url = await serve({ ...sources, control }, { verify: async (token) => decodeCaller(`operator:${token}`) });
    const page = await browser.newPage();
    // The browser takes the page for one of another machine, and each request goes to the server on loopback.
    await page.route('**', async (route) => {
      const { pathname, search } = new URL(route.request().url());
      await route.fulfill({ response: await route.fetch({ url: url + pathname + search }) });
    });
    await page.goto('http://console.test/console#secret=olga&/replicas');
    const answer = page.waitForResponse((response) => response.request().method() === 'POST');
    await page.getByRole('button', { name: 'Hang orders', exact: true }).click();

    expect((await answer).status()).toBe(204);
    expect(control).toHaveBeenCalledTimes(1);
    expect(await page.evaluate('isSecureContext')).toBe(false);
    expect(z.uuidv4().safeParse(await page.evaluate('crypto.randomUUID()')).error).toBeUndefined();
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  });

  test('where the console may stop nothing, it has no buttons for it and says so', async () => {
    const page = await open(sources);
    await page.getByText('The console may not stop pods here. kubectl can.').waitFor();
    expect(await page.getByRole('button', { name: /orders-2/ }).count()).toBe(0);
  });
});
