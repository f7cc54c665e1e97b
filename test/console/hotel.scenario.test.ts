import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { consoleLink } from '@tradewind/run/running-system/console-secret.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { startEmbedded } from '@tradewind/run/start/start.ts';
import type { Browser, Page } from 'playwright-core';
import { createFolder } from '../bed/bed.ts';
import { launchBrowser } from '../harness/browser.ts';
import { describeWith } from '../harness/describe-with.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { consoleHeaders } from './headers.ts';
import { startProxy } from './proxy.ts';
import { DESKTOP, expectPagesToFit, PHONE, tabTo, visitConsole } from './visit.ts';

jest.setTimeout(120_000);

/** An id with markup, and with the characters that have a meaning in a URL. */
const ODD_ID = '<img src=x> é?#%';

let data: string;
let platform: Platform;
let browser: Browser;

async function post(target: string, body?: object): Promise<void> {
  const answer = await fetch(platform.origin + target, {
    method: 'POST',
    body: JSON.stringify(body),
    headers: {
      authorization: `Bearer ${await platform.token({ operator: 'test' })}`,
      'idempotency-key': randomUUID(),
      ...(body && { 'content-type': 'application/json' }),
    },
  });
  expect([target, answer.ok]).toEqual([target, true]);
}

function onConsole(address: string, use: (page: Page) => Promise<void>, viewport = DESKTOP): Promise<void> {
  return visitConsole(browser, consoleLink(platform) + address.replace('#', '&'), use, { viewport });
}

const panel = (page: Page, name: string) => page.getByRole('region', { name, exact: true });
const row = (page: Page, text: string | RegExp) => page.getByRole('row').filter({ hasText: text });

describeWith('chromium', () => {
  beforeAll(async () => {
    data = createFolder('test');
    const system = await loadSystem(path.join(import.meta.dirname, 'spa/system.ts'));
    [platform, browser] = await Promise.all([
      startEmbedded({ system, data, port: 0, say: () => undefined, logLevel: 'silent' }),
      launchBrowser(),
    ]);
    for (const roomId of ['101', '102']) await post('/rooms', { roomId });
    await post('/bookings', { bookingId: ODD_ID, roomId: '102', card: 'expired' });
    for (const fault of ['worker', 'view', 'compensation'])
      await post('/treatments', { visitId: fault, fault, guests: [{ name: 'Ada', age: 36 }] });
  });
  afterAll(async () => {
    await browser.close();
    await platform.stop();
    rmSync(data, { recursive: true });
  });

  test('a booking is made by keyboard in the form of its route, and followed to its steps, trace, row and rate', () =>
    onConsole('#/routes', async (page) => {
      expect(await page.getByRole('link', { name: /parked\// }).count()).toBe(0);
      await page.getByRole('textbox', { name: 'Acting as' }).fill('bo');
      await page.getByRole('link', { name: 'POST /bookings', exact: true }).press('Enter');
      for (const [field, text] of Object.entries({ bookingId: 'b1', roomId: '101', card: 'visa' })) {
        await panel(page, 'POST /bookings').waitFor();
        await tabTo(page, 'textbox', field);
        await page.keyboard.type(text);
      }
      await page.keyboard.press('Enter');
      await tabTo(page, 'link', 'booking b1');
      await page.keyboard.press('Enter');
      await panel(page, 'Events').getByText('hold · answered by Held').waitFor();
      await panel(page, 'Events').getByText('(operator:bo)').first().waitFor();
      await panel(page, 'Events').getByText('Confirmed', { exact: true }).waitFor();
      await panel(page, 'Trace').getByText('process rooms.hold').waitFor();
      await page.getByRole('link', { name: 'Views' }).click();
      await page.getByRole('textbox', { name: 'status' }).fill('confirmed');
      await page.keyboard.press('Enter');
      await page.reload();
      await row(page, 'b1101confirmed').waitFor();
      expect(await row(page, ODD_ID).count()).toBe(0);
      await page.getByRole('button', { name: 'Rebuild from the log' }).click();
      await page.getByText('Both were equal: 2 rows.').waitFor();
      await page.getByRole('link', { name: /^Overview/ }).click();
      await row(page, 'Hold, Release').first().waitFor();
      // A rate covers only the last ten seconds, so the booking that it counts is made while the map is open.
      await post('/bookings', { bookingId: 'b2', roomId: '102', card: 'expired' });
      await row(page, /Hold, Release(0\.)?[1-9][\d.]*\/s/).waitFor();
    }));

  test('sagas are listed by state, and one whose id is markup has an address and stays text', () =>
    onConsole('#/sagas/booking?state=cancelled', async (page) => {
      await page.getByRole('link', { name: ODD_ID }).click();
      await page.reload();
      const flow = panel(page, `booking ${ODD_ID}`).locator('.step');
      await flow.filter({ hasText: /^charge.*stopped here$/ }).waitFor();
      await flow.filter({ hasText: /^undone by release.*done$/ }).waitFor();
      expect(await page.locator('img').count()).toBe(0);
    }));

  test('a room is shown as it was while a booking held it', () =>
    onConsole('#/time.travel/rooms.room/102?at=3', async (page) => {
      await page.getByText('Version 3 of').waitFor();
      await page.getByRole('link', { name: 'Earlier' }).click();
      await page.getByText('"taken": true').waitFor();
      expect(await row(page, ODD_ID).count()).toBe(1);
    }));

  test('everything on each page has a name, and fits a phone', () =>
    onConsole(
      '',
      (page) =>
        expectPagesToFit(page, {
          '#/map': '1 dead letter',
          '#/sagas/booking': ODD_ID,
          '#/sagas/treatment/compensation': 'Try cool again',
          '#/views/spa.visits': '"name":"Ada"',
          '#/time.travel/rooms.room/102?at=1': 'Version 1 of',
          '#/traces': 'POST /bookings',
          '#/routes?for=operators': 'Send as somebody else',
          '#/queues': 'rooms.hold',
          '#/_storage': 'events of the aggregate room',
          '#/parked': 'the <b>book</b> is wet',
          '#/dead-letters': 'the boiler is cold',
          '#/replicas': 'REPLICAS=3',
          '#/broken': 'This page failed: no such lamp',
          '#/occupancy': 'b1',
          '#/sagas/nothing': 'There is no saga nothing',
        }),
      PHONE,
    ));

  test('a request whose answer is lost is sent again under its key, and takes effect once', () =>
    onConsole('#/routes?route=POST+%2Ftreatments', async (page) => {
      await page.route('**/treatments', (route) => route.fetch().then(() => route.abort()), { times: 1 });
      await page.getByRole('textbox', { name: 'name' }).fill('Grace');
      await page.getByRole('spinbutton', { name: 'age' }).fill('85');
      await page.getByRole('button', { name: 'Send', exact: true }).click();
      await page.getByText('may have taken effect all the same').waitFor();
      await page.getByRole('button', { name: 'Send', exact: true }).click();
      await panel(page, 'Answer').getByText('202', { exact: true }).waitFor();
      await page.goto(`${platform.origin}/console#/sagas/treatment`);
      await row(page, 'worker').waitFor();
      expect(
        await page
          .getByRole('table')
          .filter({ has: row(page, 'worker') })
          .getByRole('row')
          .count(),
      ).toBe(1 + 4);
    }));

  test('behind a proxy that names the upstream as Host, nothing of /console/api answers without the secret', async () => {
    const proxy = await startProxy(platform.origin, '');
    const reads = ['session', 'SESSION/', 'system', 'status', 'ledger', 'traffic', 'replicas', 'traces', 'traces/1'];
    const requests = [
      ...[...reads, 'dead-letters/spa.heat'].map((name) => ['GET', name]),
      ...['replicas/spa/kill', 'dead-letters/spa.heat/redrive'].map((name) => ['POST', name]),
    ];
    try {
      for (const headers of [{}, consoleHeaders({ consoleSecret: 'a-guess' })])
        for (const [method, name] of requests) {
          const answer = await fetch(`${proxy.url}/console/api/${name}`, { method, headers });
          expect([name, await answer.json()]).toMatchObject([name, { status: 401, code: 'console-secret-missing' }]);
        }
      const answer = await fetch(`${proxy.url}/console/api/session`, { headers: consoleHeaders(platform) });
      expect(await answer.json()).toHaveProperty('token');
    } finally {
      proxy.close();
    }
  });

  test('the page asks for the secret, keeps it for other tabs, and puts it into no address', async () => {
    const context = await browser.newContext();
    const addresses: string[] = [];
    context.on('request', (request) => addresses.push(request.url(), request.headers()['referer'] ?? ''));
    const [page, other] = [await context.newPage(), await context.newPage()];
    const enter = async (text: string) => {
      await page.getByLabel('Link or secret').fill(text);
      await page.keyboard.press('Enter');
    };
    await page.goto(`${platform.origin}/console#/queues`);
    await enter('a-guess');
    await page.getByRole('alert').getByText('is not that of this platform').waitFor();
    await enter(consoleLink(platform));
    await page.getByText('live', { exact: true }).waitFor();
    await other.goto(`${platform.origin}/console`);
    await other.getByText('live', { exact: true }).waitFor();
    expect(page.url()).toBe(`${platform.origin}/console#/queues`);
    expect(addresses.filter((each) => each.includes(String(platform.consoleSecret)))).toEqual([]);
    await context.close();
  });

  test('a page of another site cannot redrive, and an unknown queue is named as such', async () => {
    const letters = `${platform.origin}/console/api/dead-letters`;
    const headers = consoleHeaders(platform);
    const foreign = await fetch(`${letters}/spa.heat/redrive`, {
      method: 'POST',
      headers: { ...headers, origin: 'http://else.test' },
    });
    expect([foreign.status, (await fetch(`${letters}/spa.nothing`, { headers })).status]).toEqual([403, 404]);
  });

  test('sagas are found by step with what they wait for, and those of a dry run are resumed', () =>
    onConsole('#/sagas/treatment?state=open', async (page) => {
      await row(page, /^worker.*the answer to spa\.Heat, attempt 1 until/).waitFor();
      await page.getByRole('textbox', { name: 'step' }).fill('cool');
      await page.keyboard.press('Enter');
      await row(page, /^worker/).waitFor({ state: 'detached' });
      await page.getByRole('button', { name: 'Cancel all that match…' }).click();
      await page.getByText('0 sagas would be cancelled.').waitFor();
      await page.getByRole('button', { name: 'Resume all that match…' }).click();
      await page.getByText('1 saga would be resumed: compensation.').waitFor();
      await page.getByRole('button', { name: 'Resume 1 saga' }).click();
      await page.getByText('1 saga resumed: compensation.').waitFor();
      await page.getByRole('link', { name: 'compensation', exact: true }).click();
      await panel(page, 'Events').getByText('SagaResumed').waitFor();
    }));

  test('the form that ends a step by hand says why an answer does not fit', () =>
    onConsole('#/sagas/treatment/worker', async (page) => {
      await page.getByText(/Last error of heat.*the boiler is cold/).waitFor();
      await page.getByRole('button', { name: 'Skip or answer heat…' }).click();
      await page.getByLabel('Answer', { exact: true }).selectOption({ index: 1 });
      await page.getByLabel(/^Data of/).fill('{ "colour": "red" }');
      await page.getByLabel('Reason').fill('heated by hand');
      await page.getByRole('button', { name: 'Answer heat', exact: true }).click();
      await page.getByText('colour: there is no such field').waitFor();
    }));

  test('after a fix, dead letters and parked records are redriven and a saga resumed, and the ledger holds', async () => {
    await post('/mend');
    await onConsole('#/dead-letters', async (page) => {
      const search = page.getByRole('textbox', { name: 'search' });
      await search.fill('no such text');
      await search.press('Enter');
      await page.getByText('There is none with this text.').waitFor();
      await search.fill('BOILER');
      await search.press('Enter');
      await page.getByRole('button', { name: 'Redrive', exact: true }).press('Enter');
      await page.getByText('1 command put back into spa.heat.').waitFor();
      await page.getByText('There is no dead letter.').waitFor();
      expect(await page.locator('main:focus').count()).toBe(1);
      await page.goto(`${platform.origin}/console#/parked/spa.view.visits.v1`);
      page.once('dialog', (dialog) => void dialog.accept());
      await page.getByRole('button', { name: 'Redrive all' }).click();
      await page.getByText('handled again').waitFor();
      await page.goto(`${platform.origin}/console#/sagas/treatment?state=compensation-failed`);
      await page.getByRole('link', { name: 'compensation', exact: true }).click();
      await page.getByRole('button', { name: 'Try cool again' }).click();
      await waitUntil('nothing is in flight', async () => (await platform.checkLedger()).inFlight === 0);
      await page.getByRole('link', { name: 'Ledger' }).click();
      await page.getByRole('button', { name: 'Check the ledger' }).click();
      await panel(page, 'Verdict').getByText('holds', { exact: true }).waitFor();
    });
    const { queues, groups } = await platform.status();
    expect([...queues.filter(({ dead }) => dead), ...groups.filter(({ parked }) => parked)]).toEqual([]);
  });
});
