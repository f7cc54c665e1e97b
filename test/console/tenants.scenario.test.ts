import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { consoleLink } from '@tradewind/access/console-secret.ts';
import type { Platform } from '@tradewind/access/platform.ts';
import { loadSystem } from '@tradewind/declaration/system/load.ts';
import { startEmbedded } from '@tradewind/start/start.ts';
import type { Browser } from 'playwright-core';
import { launchBrowser } from '../browser.ts';
import { describeWith } from '../describe-with.ts';
import { DESKTOP, visitConsole } from './visit.ts';

jest.setTimeout(120_000);

let data: string;
let platform: Platform;
let browser: Browser;

describeWith('chromium', () => {
  beforeAll(async () => {
    data = mkdtempSync('/var/tmp/tradewind-test-');
    chmodSync(data, 0o755);
    const system = await loadSystem(path.join(import.meta.dirname, '../declared/clinic/system.ts'));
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
    visitConsole(
      browser,
      `${consoleLink(platform)}&/routes`,
      async (page) => {
        await page.getByRole('link', { name: 'POST /visits', exact: true }).click();
        await page.getByRole('region', { name: 'POST /visits', exact: true }).waitFor();
        const fields = { tenant: 'north', visitId: 'v1', patientId: 'p1', name: 'Ada', doctorId: 'd1' };
        for (const [field, text] of Object.entries(fields))
          await page.getByRole('textbox', { name: new RegExp(`^${field}`) }).fill(text);
        expect(await page.getByRole('link', { name: /aggregates\// }).count()).toBe(0);
        await page.getByRole('button', { name: 'Send', exact: true }).click();
        await page.getByRole('link', { name: 'visit north/v1' }).click();
        await page.getByRole('region', { name: 'Input' }).getByText('Ada').waitFor();
      },
      DESKTOP,
    ));
});
