import { rmSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { consoleLink } from '@tradewind/run/running-system/console-secret.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { startEmbedded } from '@tradewind/run/start/start.ts';
import type { Browser } from 'playwright-core';
import { createFolder } from '../bed/bed.ts';
import { launchBrowser } from '../harness/browser.ts';
import { describeWith } from '../harness/describe-with.ts';
import { visitConsole } from './visit.ts';

jest.setTimeout(120_000);

/** A script that lists the boxes of a flow which reach beyond their panel, or whose text reaches beyond them. */
const MISPLACED = `[...document.querySelectorAll('.flow .step, .flow .block')].filter((box) => {
  const range = document.createRange();
  range.selectNodeContents(box);
  const [text, own, panel] = [range, box, box.closest('.panel')].map((each) => each.getBoundingClientRect());
  return text.right > own.right || own.right > Math.min(panel.right, innerWidth);
}).map((box) => box.textContent)`;

let data: string;
let platform: Platform;
let browser: Browser;

describeWith('chromium', () => {
  beforeAll(async () => {
    data = createFolder('test');
    const system = await loadSystem(path.join(import.meta.dirname, 'long-sagas.ts'));
    [platform, browser] = await Promise.all([
      startEmbedded({ system, data, port: 0, say: () => undefined, logLevel: 'silent' }),
      launchBrowser(),
    ]);
  });
  afterAll(async () => {
    await browser.close();
    await platform.stop();
    rmSync(data, { recursive: true });
  });

  test("a saga that a route's form starts for a tenant is followed to its page", () =>
    visitConsole(browser, `${consoleLink(platform)}&/routes`, async (page) => {
      await page.getByRole('link', { name: 'POST /visits', exact: true }).click();
      await page.getByRole('region', { name: 'POST /visits', exact: true }).waitFor();
      const fields = { tenant: 'north', visitId: 'v1', patientId: 'p1', name: 'Ada', doctorId: 'd1' };
      for (const [field, text] of Object.entries(fields))
        await page.getByRole('textbox', { name: new RegExp(`^${field}`) }).fill(text);
      expect(await page.getByRole('link', { name: /aggregates\// }).count()).toBe(0);
      await page.getByRole('button', { name: 'Send', exact: true }).click();
      await page.getByRole('link', { name: 'visit north/v1' }).click();
      await page.getByRole('region', { name: 'Input' }).getByText('Ada').waitFor();
    }));

  test('the page of a view asks for a tenant without an error, and staff are shown with their role', async () => {
    const token = await platform.token({ customer: 'ada', tenant: 'south', roles: ['customer', 'doctor'] });
    const patient = { patientId: 'p2', name: 'Grace', doctorId: 'ada' };
    for (const [route, body] of Object.entries({ '/visits': { ...patient, visitId: 'v2' }, '/patients': patient })) {
      const headers = {
        authorization: `Bearer ${token}`,
        'content-type': 'application/json',
        'idempotency-key': route,
      };
      await fetch(platform.origin + route, { method: 'POST', headers, body: JSON.stringify(body) });
    }
    await visitConsole(browser, `${consoleLink(platform)}&/views`, async (page) => {
      await page.getByRole('link', { name: 'south', exact: true }).click();
      await page.getByRole('cell', { name: 'Grace' }).waitFor();
      for (const address of ['#/sagas/visit/south%2Fv2', '#/time.travel/clinic.patient/south%2Fp2', '#/map/clinic']) {
        await page.evaluate(`location.hash = '${address}'`);
        await page.getByRole('heading', { name: address === '#/map/clinic' ? 'Latest events' : /south\// }).waitFor();
        await page.getByText('customer:ada as doctor').first().waitFor();
      }
    });
  });

  test('an id without its tenant leads to the tenants, and the hints of a form name one', () =>
    visitConsole(browser, `${consoleLink(platform)}&/time.travel/clinic.patient/p2`, async (page) => {
      await page.getByText('TENANT/p2').waitFor();
      await page.getByRole('link', { name: 'south', exact: true }).click();
      await page.getByText(/^Version \d+ of/).waitFor();
      await page.evaluate(`location.hash = '#/routes?route=POST+%2Fvisits'`);
      const tenant = page.getByRole('textbox', { name: /^tenant/ });
      expect(await tenant.getAttribute('required')).toBe('');
      await page.getByText('Send as somebody else').click();
      await page.getByText('tradewind token --customer ID --tenant NAME').waitFor();
      await page.getByRole('textbox', { name: 'token' }).fill('a-token');
      await tenant.and(page.locator(':optional')).waitFor();
    }));

  test('sagas of 16 and 40 steps lie wholly within the window, and no text leaves its box', () =>
    visitConsole(browser, consoleLink(platform), async (page) => {
      for (const [saga, steps] of Object.entries({ claim: 16, appeal: 40 })) {
        await page.evaluate(`location.hash = '#/sagas/${saga}'`);
        await page
          .getByRole('list', { name: `Steps of ${saga}` })
          .getByText('0 here')
          .first()
          .waitFor();
        expect(await page.locator('.forth .step.command').count()).toBe(steps);
        for (const [width, isDetailed] of [
          [1_400, false],
          [1_000, false],
          [1_400, true],
          [1_000, true],
        ] as const) {
          await page.getByRole('checkbox', { name: /^Show services/ }).setChecked(isDetailed);
          await page
            .getByText('goes on with Stamped')
            .first()
            .waitFor({ state: isDetailed ? 'visible' : 'hidden' });
          await page.setViewportSize({ width, height: 900 });
          expect({ saga, width, misplaced: await page.evaluate(MISPLACED) }).toEqual({ saga, width, misplaced: [] });
        }
      }
    }));

  test("a saga's page says how long an outage it outlasts", () =>
    visitConsole(browser, `${consoleLink(platform)}&/sagas/visit`, async (page) => {
      await page.getByText('This saga outlasts an outage of 10 min').waitFor();
      await page.getByText('Then paid has reached its deadline').waitFor();
    }));
});
