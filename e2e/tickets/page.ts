import { spawn } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from '@tradewind/client/typed/client.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import type { Page } from 'playwright-core';
import type sales from '../../examples/tickets/sales.ts';
import type shows from '../../examples/tickets/shows.ts';
import { launchBrowser } from '../../test/browser.ts';
import { waitUntil } from '../../test/wait-until.ts';
import { prepareProxiedSite } from '../serve/proxied-site.ts';

// Opens the page of examples/tickets in Chromium, and kills the process that carries its stream while seats are bought.

const SCREENSHOT = process.env.SCREENSHOT || path.join(tmpdir(), 'tickets-page.png');
const BETWEEN_ORDERS_MS = 250;
/** The seats of the hall, shuffled. */
const SEATS = Array.from({ length: 60 }, (_, n) => ((n * 37) % 60) + 1);
/** Other customers buy some seats, and some at another venue. The page's user buys one. */
const [BOUGHT, ELSEWHERE, CLICKED = 0] = [SEATS.slice(0, 40), SEATS.slice(40, 45), SEATS[45]];

const [pagePort = 0] = await findFreePorts(1);
const pageOrigin = `http://127.0.0.1:${pagePort}`;
const site = await prepareProxiedSite('tickets', { CORS_ORIGINS: pageOrigin, PERSONAL_KEYS_IN_DATABASE: 'true' });
const { origin, project, processes, provider } = site;
const projectFolder = path.join(site.folder, 'tickets');
cpSync(path.join(projectFolder, 'node_modules/tradewind/examples/tickets'), projectFolder, { recursive: true });
project.copyExample('tickets');

const clientOf = (tenant: string, customer: string, roles?: string[]) =>
  createClient<typeof sales | typeof shows>({ url: origin, token: () => provider.issue({ tenant, customer, roles }) });

async function buy(tenant: string, seat: number) {
  const order = { card: 'visa', seats: [{ showId: 'opera', seat }] };
  const { id, outcome } = await clientOf(tenant, `customer-${seat}`).post('/orders', order, { waitSeconds: 90 });
  return { id: `${tenant}/${id}`, seat, outcome };
}

/** Opens the page. @returns the ports of the processes that have carried its stream, which goes on growing */
async function openPage(page: Page): Promise<number[]> {
  const carriers: number[] = [];
  page.on('response', (response) => {
    const { 'content-type': type, 'x-upstream': tried = '' } = response.headers();
    if (type === 'text/event-stream') carriers.push(Number(tried.split(':').at(-1)));
  });
  const token = await provider.issue({ tenant: 'north', customer: 'ada' });
  await page.goto(`${pageOrigin}/#token=${token}&api=${origin}`);
  await page.waitForSelector('button:enabled');
  await page.evaluate(`window.turnedBack = [];
    new MutationObserver((changes) => turnedBack.push(...changes.flatMap(({ target }) => target.disabled ? [] : target.textContent)))
      .observe(document.body, { subtree: true, attributeFilter: ['disabled'] })`);
  return carriers;
}

async function killCarrier(page: Page, carriers: number[]): Promise<void> {
  const [connections, carrier] = [carriers.length, processes.find(({ port }) => port === carriers.at(-1))!];
  const grey = await page.locator('button:disabled').count();
  const killedAt = performance.now();
  await carrier.stop('SIGKILL');
  await waitUntil('the page has a stream again', () => carriers.length > connections, { everyMs: 10 });
  console.log(
    `Killed the process of the stream at ${grey} grey seats; the page had another after ${(performance.now() - killedAt).toFixed(0)} ms.`,
  );
  await carrier.start();
}

async function run(page: Page): Promise<boolean> {
  for (const tenant of ['north', 'south']) {
    const organiser = clientOf(tenant, 'olga', ['organiser']);
    await organiser.post('/shows', {
      showId: 'opera',
      title: 'La Bohème',
      startsAt: '2099-05-01T19:00:00Z',
      price: 4_000,
    });
    await organiser.get('/shows/{showId}/seats', { showId: 'opera' });
  }
  const carriers = await openPage(page);
  const elsewhere = await Promise.all(ELSEWHERE.map((seat) => buy('south', seat)));
  const orders: Awaited<ReturnType<typeof buy>>[] = [];
  for (const seats of [BOUGHT.slice(0, 20), BOUGHT.slice(20)]) {
    const buying = seats.map((seat, n) => sleep(n * BETWEEN_ORDERS_MS).then(() => buy('north', seat)));
    await sleep((seats.length * BETWEEN_ORDERS_MS) / 2);
    await killCarrier(page, carriers);
    orders.push(...(await Promise.all(buying)));
  }
  await page.getByRole('button', { name: String(CLICKED), exact: true }).click();
  await page.getByText(`Seat ${CLICKED} is yours.`).waitFor();

  project.write('accepted.txt', [...orders, ...elsewhere].map(({ id }) => id).join('\n'));
  const verdict = await project.judge('ledger', 'check', '--wait', '60s', '--acknowledged', 'accepted.txt');
  const sold = [CLICKED, ...orders.flatMap(({ seat, outcome }) => (outcome === 'confirmed' ? seat : []))];
  const grey = (await page.locator('button:disabled').allTextContents()).map(Number);
  const turnedBack = await page.evaluate<string[]>('turnedBack');
  await page.screenshot({ path: SCREENSHOT });
  const holds =
    sold.length === BOUGHT.length + 1 &&
    grey.join() === sold.toSorted((a, b) => a - b).join() &&
    turnedBack.length === 0 &&
    verdict.includes('The ledger holds');
  console.log(
    `${holds ? '✓' : '✗'} ${sold.length} seats sold, and ${elsewhere.length} others at another venue; ${grey.length} are grey, ` +
      `${turnedBack.length} turned back. ${verdict.split('\n').at(-1)} The page: ${SCREENSHOT}`,
  );
  return holds;
}

// This is the command of the example's README. esbuild serves until its input closes.
const serving = [
  'page/main.ts',
  '--bundle',
  '--format=esm',
  '--outdir=page',
  '--servedir=page',
  `--serve=127.0.0.1:${pagePort}`,
];
const pageServer = spawn('node_modules/.bin/esbuild', [...serving, '--log-level=warning'], {
  cwd: projectFolder,
  stdio: ['pipe', 'inherit', 'inherit'],
});
const browser = await launchBrowser();
const holds = await site
  .run(async () => run(await browser.newPage({ viewport: { width: 640, height: 520 } })))
  .finally(() => {
    pageServer.kill();
    return browser.close();
  });
if (holds) rmSync(site.folder, { recursive: true });
else console.log(`The project is in ${site.folder}.`);
process.exit(holds ? 0 : 1);
