import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { RetryingClient } from '@tradewind/client/client.ts';
import { play } from '../demo/play.ts';
import { registerWorkload } from '../demo/register.ts';
import { countSettledOrders } from '../demo/count-settled-orders.ts';
import { createWorkload } from '../demo/workload.ts';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { serviceNames } from '../../../test/shop-processes.ts';
import { launchBrowser } from '../../../test/browser.ts';
import { describeWith } from '../../../test/describe-with.ts';
import { RunningPlatform } from '../../../test/running-platform.ts';

const DESKTOP = { width: 1280, height: 900 };
const PHONE = { width: 390, height: 844 };
const IMAGES = path.resolve(import.meta.dirname, '../../docs/images');
/** Pictures for the documentation, of a platform under load: SCREENSHOTS=1. */
const pictures = process.env['SCREENSHOTS'] === '1';
const orders = pictures ? 5_000 : 30;

let running: RunningPlatform;
let browser: Browser;
let client: RetryingClient;

describeWith('chromium', withBrowser);

function withBrowser(): void {
  beforeAll(async () => {
    running = await RunningPlatform.start();
    browser = await launchBrowser();
    client = new RetryingClient({
      origin: () => running.platform.origin,
      token: () => running.token('operator'),
      retryWindowMs: 5_000,
    });
    await registerWorkload(client, plan, 'console', () => undefined);
  }, 60_000);
  afterAll(async () => {
    await client.close();
    await browser.close();
    await running.stop();
  });

  test(
    'an order placed by keyboard is watched until it is confirmed, and the ledger is seen to hold',
    placesAnOrder,
    180_000,
  );
  test('an order whose answer is lost is asked for again, and placed once', asksAgain, 60_000);
  test('a link to a trace, as dashboards have it, shows the request and leads to its order', followsLink, 60_000);
  test('prices have the decimals of their currency', showsPrices, 60_000);
  test('the read model is rebuilt, compared, and gone back to, by keyboard', rebuilds, 60_000);
  test.each([
    ['desktop', DESKTOP],
    ['phone', PHONE],
  ] as const)('everything on the page has a name and fits, on a %s', fits, 60_000);
}

const plan = createWorkload(3, { products: 60, customers: 20, orders });

/** Opens the console and notes whatever goes wrong on the page; `use` looks at it. */
async function onConsole(options: BrowserContextOptions, use: (page: Page) => Promise<void>): Promise<void> {
  const context = await browser.newContext({ ...options, locale: 'en-GB' });
  const page = await context.newPage();
  const wrong: string[] = [];
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) wrong.push(message.text());
  });
  page.on('pageerror', (error) => wrong.push(error.message));
  page.on('requestfailed', (request) => wrong.push(`${request.url()} ${request.failure()?.errorText}`));
  page.on('response', (response) => {
    if (response.status() >= 400) wrong.push(`${response.url()} ${response.status()}`);
  });
  await page.goto(`${running.platform.origin}/console`);
  await page.getByText('live', { exact: true }).waitFor();
  await use(page);
  expect(wrong).toEqual([]);
  await context.close();
}

/** Tabs on until the control of this name has the focus. */
async function tabTo(page: Page, role: 'textbox' | 'combobox' | 'spinbutton' | 'button', name: string): Promise<void> {
  const control = page.getByRole(role, { name, exact: true });
  await control.waitFor();
  for (let presses = 0; presses < 40; presses += 1) {
    await page.keyboard.press('Tab');
    if ((await control.and(page.locator(':focus')).count()) === 1) return;
  }
  throw new Error(`no way by keyboard to ${role} ${name}`);
}

async function placesAnOrder(): Promise<void> {
  let over = false;
  const load = playing(() => over);
  await onConsole({ viewport: DESKTOP, colorScheme: 'light' }, async (page) => {
    await tabTo(page, 'textbox', 'Customer');
    await page.keyboard.type('c-0002');
    await tabTo(page, 'combobox', 'Product');
    await page.keyboard.press('ArrowDown');
    await tabTo(page, 'spinbutton', 'Quantity');
    await page.keyboard.type('2');
    await tabTo(page, 'button', 'Add a line');
    await page.keyboard.press('Enter');
    await tabTo(page, 'button', 'Place the order');
    await page.keyboard.press('Enter');
    const trail = page.getByRole('region', { name: /^Order / });
    await trail.getByText('confirmed', { exact: true }).waitFor();
    for (const event of ['OrderPlaced', 'CreditReserved', 'StockReserved', 'PaymentTaken', 'OrderConfirmed'])
      await trail.getByText(event, { exact: true }).first().waitFor();
    await showsTrace(trail);
    if (pictures) await photograph(page);
    over = true;
    await load;
    await tabTo(page, 'button', 'Check the ledger');
    await page.keyboard.press('Enter');
    const ledger = page.getByRole('region', { name: 'Ledger' });
    await ledger.getByText('holds', { exact: true }).waitFor();
    expect(await ledger.getByRole('listitem').count()).toBeGreaterThan(8);
    expect(await ledger.getByLabel('breach', { exact: true }).count()).toBe(0);
    await page
      .getByText(/^Your order .* is confirmed$/)
      .first()
      .waitFor();
  });
  expect(await running.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
}

/** Where the order's time went, in every service. */
async function showsTrace(trail: Locator): Promise<void> {
  const services = trail.getByRole('list', { name: 'Services' }).getByRole('listitem');
  await services.filter({ hasText: 'notifications' }).waitFor();
  expect((await services.allTextContents()).sort()).toEqual([...serviceNames].sort());
  const spans = trail.getByRole('list', { name: 'Trace' }).getByRole('listitem');
  expect(await spans.first().textContent()).toMatch(/^gateway POST \/orders.* ms$/);
  await spans.filter({ hasText: /^payments process payments\.take-payment/ }).waitFor();
  const [first, last] = [spans.first(), spans.last()].map((each) => each.locator('.track > span'));
  const [above, below] = [await first?.boundingBox(), await last?.boundingBox()];
  expect(above?.x).toBeLessThan(below?.x ?? 0);
}

async function followsLink(): Promise<void> {
  const traceId = '0af7651916cd43dd8448eb211c80319c';
  const { customerId, productIds } = await running.createShop();
  const { body } = await running.placeOrder(
    { customerId, lines: productIds.map((productId) => ({ productId, quantity: 1 })) },
    { headers: { traceparent: `00-${traceId}-b7ad6b7169203331-01` } },
  );
  await onConsole({ viewport: DESKTOP }, async (page) => {
    await page.goto(`${running.platform.origin}/console#trace=${traceId}`);
    const request = page.getByRole('region', { name: `Request ${traceId}` });
    await request.getByText(/^gateway POST \/orders/).waitFor();
    const { orderId } = body as { orderId: string };
    await request.getByRole('button', { name: orderId, exact: true }).click();
    await page.getByRole('region', { name: `Order ${orderId}` }).waitFor();
    await request.getByRole('link', { name: 'Close' }).click();
    await request.waitFor({ state: 'detached' });
  });
}

async function asksAgain(): Promise<void> {
  const page = await browser.newPage();
  let lost = 0;
  await page.route('**/orders', async (route) => {
    if (route.request().method() !== 'POST' || lost > 0) return route.continue();
    lost += 1;
    await route.fetch();
    return route.abort();
  });
  await page.goto(`${running.platform.origin}/console`);
  await page.getByRole('textbox', { name: 'Customer' }).fill('c-0003');
  const before = await ordersOf('c-0003');
  await page.getByRole('button', { name: 'Place the order' }).click();
  await page.getByText(/may have been placed all the same/).waitFor();
  await page.getByRole('button', { name: 'Ask again' }).click();
  await page.getByRole('region', { name: /^Order / }).waitFor();
  await running.checkLedger();
  expect([lost, (await ordersOf('c-0003')) - before]).toEqual([1, 1]);
  await page.close();
}

async function ordersOf(customerId: string): Promise<number> {
  return (await running.request<{ items: object[] }>('GET', `/orders?customerId=${customerId}&limit=100`)).body.items
    .length;
}

async function showsPrices(): Promise<void> {
  for (const currency of ['EUR', 'JPY', 'KWD', 'IQD'])
    await client.send({
      method: 'POST',
      path: '/products',
      key: `register-${currency}`,
      body: { productId: `z-${currency}`, name: currency, price: { amount: 12_500, currency } },
    });
  await onConsole({ viewport: DESKTOP }, async (page) => {
    const products = page.getByRole('combobox', { name: 'Product' }).getByRole('option');
    await products.getByText('IQD').waitFor({ state: 'attached' });
    const shown = (await products.allTextContents()).filter((each) => /^[A-Z]{3},/.test(each));
    expect(shown.map((each) => each.replaceAll('\u00a0', ' ')).sort()).toEqual([
      'EUR, €125.00, 0 left',
      'IQD, IQD 12.500, 0 left',
      'JPY, JP¥12,500, 0 left',
      'KWD, KWD 12.500, 0 left',
    ]);
  });
}

async function rebuilds(): Promise<void> {
  await onConsole({ viewport: DESKTOP, colorScheme: 'light' }, async (page) => {
    const panel = page.getByRole('region', { name: 'Read model' });
    await panel.getByText('never rebuilt', { exact: true }).waitFor();
    await tabTo(page, 'button', 'Rebuild from the log');
    await page.keyboard.press('Enter');
    await panel.getByText('done', { exact: true }).waitFor();
    await panel.getByText(/^Both were equal: /).waitFor();
    await panel.getByText(/^read before: /).waitFor();
    const { startedAt } = await lastRebuild();
    await tabTo(page, 'button', 'Go back to the one before');
    await page.keyboard.press('Enter');
    for (
      let last = await lastRebuild();
      last.startedAt === startedAt || last.state !== 'done';
      last = await lastRebuild()
    )
      await sleep(50);
    await panel.getByRole('button', { name: 'Drop the one before' }).click();
    await panel.getByText(/^read before: /).waitFor({ state: 'detached' });
  });
  expect(await running.checkLedger()).toMatchObject({ holds: true });
}

async function lastRebuild(): Promise<{ state: string; startedAt?: string }> {
  return (await client.send({ method: 'GET', path: '/history/rebuild' })).body as { state: string; startedAt?: string };
}

/** Orders of the demo's generator, until it is told that it is over. */
async function playing(over: () => boolean): Promise<void> {
  const steps = function* () {
    for (const step of plan.steps()) {
      if (over()) return;
      yield pictures ? { ...step, gapMs: step.gapMs + 30 } : step;
    }
  };
  await play(steps(), {
    client,
    run: 'console',
    window: 60,
    settled: () => countSettledOrders(client),
    progress: () => undefined,
    acknowledged: (orderId) => {
      running.acknowledged.add(orderId);
    },
  });
}

async function photograph(page: Page): Promise<void> {
  mkdirSync(IMAGES, { recursive: true });
  await page.evaluate('document.activeElement.blur()');
  await page.getByRole('region', { name: /^Order / }).screenshot({ path: path.join(IMAGES, 'trace.png') });
  await sleep(40_000); // the chart is to show something
  await page.getByRole('button', { name: 'Check the ledger' }).click();
  await page.getByRole('region', { name: 'Ledger' }).getByRole('listitem').first().waitFor();
  await page.evaluate('document.activeElement.blur(), scrollTo(0, 0)');
  await page.screenshot({ path: path.join(IMAGES, 'console.png'), fullPage: true });
  await page.emulateMedia({ colorScheme: 'dark' });
  await sleep(1_500);
  await page.screenshot({ path: path.join(IMAGES, 'console-dark.png'), fullPage: true });
  await page.setViewportSize(PHONE);
  await page.emulateMedia({ colorScheme: 'light' });
  await sleep(1_500);
  await page.screenshot({ path: path.join(IMAGES, 'console-phone.png') });
  await page.setViewportSize(DESKTOP);
}

async function fits(_: string, viewport: { width: number; height: number }): Promise<void> {
  for (const colorScheme of ['light', 'dark'] as const)
    await onConsole({ viewport, colorScheme }, async (page) => {
      await page
        .getByRole('button', { name: /^[\w-]{8,}/ })
        .first()
        .click();
      await page
        .getByRole('region', { name: /^Order / })
        .getByRole('listitem')
        .first()
        .waitFor();
      await page.getByRole('button', { name: 'Check the ledger' }).click();
      await page.getByRole('region', { name: 'Ledger' }).getByText('holds', { exact: true }).waitFor();
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(viewport.width);
      const snapshot = await page.locator('body').ariaSnapshot();
      expect(
        snapshot
          .split('\n')
          .filter((line) => /^\s*- (button|link|textbox|combobox|spinbutton|region|img|heading)(?! ")/.test(line)),
      ).toEqual([]);
      expect(snapshot).toMatch(/heading "Orders on their way"/);
    });
}
