import { createPrivateKey } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { RetryingClient } from '@tradewind/client/client.ts';
import { consoleLink } from '@tradewind/run/running-system/console-secret.ts';
import type { Browser, Locator, Page } from 'playwright-core';
import { startProxy, type TestProxy } from '../../../test/console/proxy.ts';
import { DESKTOP, expectPagesToFit, PHONE, tabTo, visitConsole } from '../../../test/console/visit.ts';
import { launchBrowser } from '../../../test/harness/browser.ts';
import { describeWith } from '../../../test/harness/describe-with.ts';
import { runTradewind } from '../../../test/harness/run-tradewind.ts';
import { RunningPlatform } from '../../../test/harness/running-platform.ts';
import { serviceNames } from '../../../test/harness/shop-processes.ts';
import { countSettledOrders } from '../demo/count-settled-orders.ts';
import { play } from '../demo/play.ts';
import { registerWorkload } from '../demo/register.ts';
import { createWorkload } from '../demo/workload.ts';

const IMAGES = path.resolve(import.meta.dirname, '../../../docs/images');
/** With SCREENSHOTS=1, the test takes the documentation's pictures of a platform under load. */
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
  test(
    'under a prefix, any product and customer is found by keyboard, though reads fail and the order is refused',
    searches,
    60_000,
  );
  test('after a lost answer the page says how old it is, and becomes live again', recovers, 60_000);
  test('older orders are paged to, filtered and looked up, and the focus stays', pagesOrders, 60_000);
  test('a refund shows at its order, and a new price in a form that is open', showsCorrections, 60_000);
  test('traces are searched, and paged to the last', pagesTraces, 60_000);
  test('the command line works at an address with a path', callsUnderPrefix, 60_000);
  test('a link to a trace, as dashboards have it, shows the request and leads to its order', followsLink, 60_000);
  test('prices have the decimals of their currency', showsPrices, 60_000);
  test('the read model is rebuilt, compared, and gone back to, by keyboard', rebuilds, 60_000);
  test.each([
    ['desktop', DESKTOP],
    ['phone', PHONE],
  ] as const)('everything on each page has a name and fits, on a %s', fits, 60_000);
}

const plan = createWorkload(3, { products: 60, customers: 20, orders });

/** Returns the printed link, followed by a page's address. */
function linkTo(address: string, origin = running.platform.origin): string {
  return consoleLink({ ...running.platform, origin }) + address.replace('#', '&');
}

function onConsole(address: string, use: (page: Page) => Promise<void>, viewport = DESKTOP): Promise<void> {
  return visitConsole(browser, linkTo(address), use, { viewport });
}

async function placesAnOrder(): Promise<void> {
  let over = false;
  const load = playing(() => over);
  await onConsole('', async (page) => {
    await tabTo(page, 'link', 'Place an order');
    await page.keyboard.press('Enter');
    await page.getByRole('option', { name: /left$/ }).first().waitFor({ state: 'attached' });
    await tabTo(page, 'textbox', 'Customer');
    await page.keyboard.type('c-0002');
    await tabTo(page, 'combobox', 'Product');
    await page.keyboard.press('ArrowDown');
    await tabTo(page, 'spinbutton', 'Quantity');
    await page.keyboard.type('2');
    await tabTo(page, 'button', 'Add a line');
    await page.keyboard.press('Enter');
    // The browser does not submit the form until the new line has a product.
    await page.getByRole('group', { name: 'Line 2' }).getByText(/^Id /).waitFor();
    await tabTo(page, 'button', 'Place the order');
    await page.keyboard.press('Enter');
    const trail = page.getByRole('region', { name: /^Order / });
    await trail.getByText('confirmed', { exact: true }).waitFor();
    for (const event of ['OrderPlaced', 'CreditReserved', 'StockReserved', 'PaymentTaken', 'OrderConfirmed'])
      await trail.getByText(event, { exact: true }).first().waitFor();
    await showsTrace(page.getByRole('region', { name: 'Trace', exact: true }));
    if (pictures) await photograph(page);
    over = true;
    await load;
    await page.getByRole('link', { name: 'Ledger' }).click();
    await tabTo(page, 'button', 'Check the ledger');
    await page.keyboard.press('Enter');
    const ledger = page.getByRole('region', { name: 'Verdict' });
    await ledger.getByText(/^holds( so far)?$/).waitFor();
    expect(await ledger.getByRole('listitem').count()).toBeGreaterThan(8);
    expect(await ledger.getByLabel('broken', { exact: true }).count()).toBe(0);
    await page.getByRole('link', { name: 'Notifications' }).click();
    await page
      .getByText(/^Your order .* is confirmed$/)
      .first()
      .waitFor();
  });
  expect(await running.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
}

/** Asserts that the order's trace shows its time in every service. */
async function showsTrace(trail: Locator): Promise<void> {
  const services = trail.getByRole('list', { name: 'Services' }).getByRole('listitem');
  await services.filter({ hasText: 'notifications' }).waitFor();
  expect((await services.allTextContents()).sort()).toEqual([...serviceNames].sort());
  const spans = trail.getByRole('list', { name: 'Spans' }).getByRole('listitem');
  expect(await spans.first().textContent()).toMatch(/^gateway POST \/orders.* m?s$/);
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
  await running.checkLedger(); // The saga has started by then, so that the page finds it.
  await onConsole(`#trace=${traceId}`, async (page) => {
    await page.getByText(`Request ${traceId}`).waitFor();
    await page.getByText(/^gateway POST \/orders/).waitFor();
    await page.getByRole('link', { name: 'Show in Orders' }).click();
    await page.getByRole('region', { name: `Order ${body.orderId}` }).waitFor();
    await page.goBack();
    await page.getByText(`Request ${traceId}`).waitFor();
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
  await page.goto(linkTo('#/place-order'));
  await page.getByRole('textbox', { name: 'Customer' }).fill('c-0003');
  await page.getByText(/^Id /).waitFor();
  const before = await ordersOf('c-0003');
  await page.getByRole('button', { name: 'Place the order' }).click();
  await page.getByText(/may have been placed all the same/).waitFor();
  await page.getByRole('button', { name: 'Ask again' }).click();
  await page.getByRole('region', { name: /^Order / }).waitFor();
  await running.checkLedger();
  expect([lost, (await ordersOf('c-0003')) - before]).toEqual([1, 1]);
  await page.close();
}

async function behindProxy(use: (page: Page, proxy: TestProxy) => Promise<void>): Promise<void> {
  const proxy = await startProxy(running.platform.origin, '/shop');
  const page = await browser.newPage();
  try {
    await use(page, proxy);
    expect(proxy.strays).toEqual([]);
  } finally {
    await page.close();
    proxy.close();
  }
}

const focused = (page: Page) => page.locator(':focus').ariaSnapshot();

async function searches(): Promise<void> {
  const post = (path: string, key: string, body: object) => client.send({ method: 'POST', path, key, body });
  const price = { amount: 100, currency: 'USD' };
  const fillers = Array.from({ length: 50 }, (_, at) => ({ productId: `zy-${at}`, name: `Filler ${at}`, price }));
  await Promise.all(
    [...fillers, { productId: 'zz', name: 'Crème brûlée torch', price }].map((each) =>
      post('/products', each.productId, each),
    ),
  );
  await post('/customers', 'zoe', { customerId: '_.zoe.40example.2Eorg', name: 'Zoë Quill', creditLimit: price });
  await behindProxy(async (page, { url, faults }) => {
    faults.set('GET /products', ['cut']);
    await page.goto(linkTo('#/place-order', url).replace('/console#', '/console/#'));
    await page.getByText('The products cannot be read').waitFor();
    await page.getByText('The first 100 products are offered').waitFor();
    await tabTo(page, 'textbox', 'Customer');
    await page.keyboard.type('quill');
    await tabTo(page, 'button', 'Zoë Quill zoe@example.org');
    await page.keyboard.press('Enter');
    await tabTo(page, 'searchbox', 'Search');
    await page.keyboard.type('torch creme');
    await page.getByText('Id zz.').waitFor();
    await tabTo(page, 'spinbutton', 'Quantity');
    await page.keyboard.type('999999999');
    await tabTo(page, 'button', 'Place the order');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').filter({ hasText: 'quantity' }).waitFor();
    expect(await focused(page)).toBe('- button "Place the order"');
    faults.set('POST /orders', ['failed']);
    await page.getByRole('spinbutton').fill('1');
    await page.keyboard.press('Enter');
    await page.getByText(/may have been placed all the same/).waitFor();
    expect(await focused(page)).toBe('- button "Ask again"');
    await page.keyboard.press('Enter');
    await page.getByText('customer zoe@example.org').waitFor();
    await page.getByRole('link', { name: 'Routes' }).click();
    expect(await page.getByRole('link', { name: 'API document' }).getAttribute('href')).toBe('/shop/docs');
  });
  await running.checkLedger();
  expect(await ordersOf('_.zoe.40example.2Eorg')).toBe(1);
}

function recovers(): Promise<void> {
  return behindProxy(async (page, { url, faults }) => {
    // The page's deadlines pass ten times as fast.
    await page.addInitScript(
      '{ const real = AbortSignal.timeout; AbortSignal.timeout = (ms) => real.call(AbortSignal, ms / 10); }',
    );
    const pulse = (text: string) => page.getByRole('status').getByText(text, { exact: true }).waitFor();
    await page.goto(linkTo('#/notifications', url));
    await page.getByRole('table').waitFor();
    faults.set('GET /console/api/status', ['lost']);
    await page.getByText(/did not answer within 12 s\. What you see is from/).waitFor();
    await pulse('live');
    faults.set(
      'GET /notifications',
      Array.from({ length: 100 }, () => 'failed'),
    );
    await pulse('partly out of date');
    faults.clear();
    await pulse('live');
  });
}

async function showsCorrections(): Promise<void> {
  const { customerId, productIds } = await running.createShop();
  const [productId = ''] = productIds;
  const { body } = await running.placeOrder({ customerId, lines: [{ productId, quantity: 2 }] });
  await running.checkLedger();
  const refund = { lines: [{ productId, quantity: 1 }], reason: 'It came broken.' };
  await client.send({ method: 'POST', path: `/orders/${body.orderId}/refunds`, key: 'refund', body: refund });
  await onConsole(`#/orders/${body.orderId}`, async (page) => {
    await page.getByRole('row', { name: `1 × ${productId} refunded It came broken.` }).waitFor();
    await page.getByRole('link', { name: 'Place an order' }).click();
    await page.getByRole('searchbox', { name: 'Search' }).fill(productId);
    await page.getByText(`Id ${productId}.`).waitFor();
    const change = { name: 'Teapot', price: { amount: 777, currency: 'EUR' } };
    await client.send({ method: 'PATCH', path: `/products/${productId}`, key: 'change', body: change });
    await page.getByRole('option', { name: 'Teapot, €7.77', selected: true }).waitFor({ state: 'attached' });
  });
}

async function pagesTraces(): Promise<void> {
  for (let n = 1; n <= 31; n += 1) {
    const traceparent = `00-${String(n).padStart(32, 'f')}-b7ad6b7169203331-01`;
    await running.request('GET', '/products?limit=1', { headers: { traceparent } });
  }
  await onConsole('#/traces?show=all&search=ffffffffff', async (page) => {
    const rows = page.getByRole('table').getByRole('link');
    await rows.nth(29).waitFor();
    await page.getByRole('link', { name: 'Next page' }).click();
    await rows.nth(1).waitFor({ state: 'detached' });
    expect(await rows.getAttribute('href')).toMatch(/f1$/);
  });
}

function callsUnderPrefix(): Promise<void> {
  const { folder } = running.platform;
  const key = createPrivateKey({ key: JSON.parse(readFileSync(`${folder}/issuer-key.json`, 'utf8')), format: 'jwk' });
  writeFileSync(`${folder}/key.pem`, key.export({ type: 'pkcs8', format: 'pem' }));
  return behindProxy(async (_, { url }) => {
    const env = { TOPOLOGY: 'environment', GATEWAY_URL: `${url}/`, IDENTITY_KEY_FILE: `${folder}/key.pem` };
    expect(await runTradewind(folder, ['call', 'GET', '/customers/c-0001'], { env })).toMatchObject({
      code: 0,
      out: expect.stringContaining('creditLimit'),
    });
  });
}

function pagesOrders(): Promise<void> {
  return onConsole('#/orders', async (page) => {
    const first = page.getByRole('table').getByRole('link').first();
    const newest = (await first.textContent()) ?? '';
    await page.getByRole('link', { name: 'Next page' }).press('Enter');
    await first.filter({ hasNotText: newest }).waitFor();
    expect(await focused(page)).toContain('link "Next page"');
    await page.getByRole('textbox', { name: 'customer' }).fill('nobody');
    await page.keyboard.press('Enter');
    await page.getByText('There is none.').waitFor();
    expect(await focused(page)).toContain('textbox "customer"');
    await page.getByRole('searchbox', { name: 'order id' }).fill('console-1');
    await page.keyboard.press('Enter');
    await page.getByRole('region', { name: 'Order console-1' }).waitFor();
  });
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
  await onConsole('#/place-order', async (page) => {
    await page.getByRole('searchbox', { name: 'Search' }).fill('z-');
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
  await onConsole('#/views/order-history.orders', async (page) => {
    const panel = page.getByRole('region', { name: 'Rebuild' });
    await panel.getByText('live', { exact: true }).waitFor();
    await tabTo(page, 'button', 'Rebuild from the log');
    await page.keyboard.press('Enter');
    await panel.getByText('done', { exact: true }).waitFor();
    await panel.getByText(/^Both were equal: /).waitFor();
    await panel.getByText('retired', { exact: true }).waitFor();
    const { startedAt } = await lastRebuild();
    page.on('dialog', (dialog) => void dialog.accept());
    await tabTo(page, 'button', 'Go back to the retired one');
    await page.keyboard.press('Enter');
    for (
      let last = await lastRebuild();
      last.startedAt === startedAt || last.state !== 'done';
      last = await lastRebuild()
    )
      await sleep(50);
    await panel.getByRole('button', { name: 'Drop the retired one' }).click();
    await panel.getByText('retired', { exact: true }).waitFor({ state: 'detached' });
  });
  expect(await running.checkLedger()).toMatchObject({ holds: true });
}

async function lastRebuild(): Promise<{ state: string; startedAt?: string }> {
  return (await client.send({ method: 'GET', path: '/views/order-history.orders/rebuild' })).body as {
    state: string;
    startedAt?: string;
  };
}

/** Places the demo generator's orders until `over` returns true. */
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
  const shoot = async (name: string) => {
    await page.evaluate('document.activeElement.blur()');
    await page.screenshot({ path: path.join(IMAGES, name) });
  };
  await page.getByRole('region', { name: 'Trace', exact: true }).screenshot({ path: path.join(IMAGES, 'trace.png') });
  await page.getByRole('link', { name: /^Overview/ }).click();
  await page.mouse.move(0, 0);
  await page.setViewportSize({ width: 1280, height: 1000 });
  await sleep(32_000); // The wait lets the chart fill with data.
  await shoot('console.png');
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.setViewportSize({ width: 1280, height: 780 });
  await page.goto(`${running.platform.origin}/console#/sagas/saga?state=running`);
  await sleep(4_000);
  await shoot('console-dark.png');
}

/** Each page, with a text that is there once it has loaded. */
const PAGES = {
  '#/map': 'ReserveCredit',
  '#/map/orders': 'OrderConfirmed',
  '#/sagas': 'Steps of saga',
  '#/sagas/saga/console-1': 'SagaEnded',
  '#/views': 'audit-trail',
  '#/routes?route=POST+%2Forders': 'Add to lines',
  '#orders': '€',
  '#/orders/console-1': 'OrderPlaced',
  '#/place-order': 'Add a line',
  '#/notifications': 'Your order',
  '#/views/order-history.orders': 'records folded',
};

function fits(_: string, viewport: typeof DESKTOP): Promise<void> {
  return onConsole('', (page) => expectPagesToFit(page, PAGES), viewport);
}
