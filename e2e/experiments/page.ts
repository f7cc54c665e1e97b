import { cpSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from '@tradewind/client/typed/client.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { Page } from 'playwright-core';
import type sales from '../../examples/tickets/sales.ts';
import type shows from '../../examples/tickets/shows.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { launchHosted, type Hosted } from '../../test/bed/hosted.ts';
import { installProject } from '../../test/bed/install.ts';
import { launchBrowser } from '../../test/harness/browser.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

// Opens the page of examples/tickets in Chromium, and kills the process that carries its stream while seats are bought.

const SCREENSHOT = process.env.SCREENSHOT || path.join(tmpdir(), 'tickets-page.png');
const BETWEEN_ORDERS_MS = 250;
/** The seats of the hall, shuffled. */
const SEATS = Array.from({ length: 60 }, (_, n) => ((n * 37) % 60) + 1);
/** Other customers buy some seats, and some at another venue. The page's user buys one. */
const [BOUGHT, ELSEWHERE, CLICKED = 0] = [SEATS.slice(0, 40), SEATS.slice(40, 45), SEATS[45]];

const [pagePort = 0] = await findFreePorts(1);
const pageOrigin = `http://127.0.0.1:${pagePort}`;
let site: Hosted;

const clientOf = (tenant: string, customer: string, roles?: string[]) =>
  createClient<typeof sales | typeof shows>({
    url: site.origin,
    token: () => site.provider.issue({ tenant, customer, roles }),
  });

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
  const token = await site.provider.issue({ tenant: 'north', customer: 'ada' });
  await page.goto(`${pageOrigin}/#token=${token}&api=${site.origin}`);
  await page.waitForSelector('button:enabled');
  await page.evaluate(`window.turnedBack = [];
    new MutationObserver((changes) => turnedBack.push(...changes.flatMap(({ target }) => target.disabled ? [] : target.textContent)))
      .observe(document.body, { subtree: true, attributeFilter: ['disabled'] })`);
  return carriers;
}

async function killCarrier(page: Page, carriers: number[]): Promise<void> {
  const [connections, carrier] = [carriers.length, site.processes.find(({ port }) => port === carriers.at(-1))!];
  const grey = await page.locator('button:disabled').count();
  const killedAt = performance.now();
  await carrier.stop('SIGKILL');
  await waitUntil('the page has a stream again', () => carriers.length > connections, { everyMs: 10 });
  console.log(
    `Killed the process of the stream at ${grey} grey seats; the page had another after ${(performance.now() - killedAt).toFixed(0)} ms.`,
  );
  await carrier.start();
}

async function run(page: Page): Promise<void> {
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

  const accepted = [...orders, ...elsewhere].map(({ id }) => id);
  report('ledger', await judgeLedger(site.system.project, accepted));
  const sold = [CLICKED, ...orders.flatMap(({ seat, outcome }) => (outcome === 'confirmed' ? seat : []))];
  const grey = (await page.locator('button:disabled').allTextContents()).map(Number);
  const turnedBack = await page.evaluate<string[]>('turnedBack');
  await page.screenshot({ path: SCREENSHOT });
  const holds =
    sold.length === BOUGHT.length + 1 &&
    grey.join() === sold.toSorted((a, b) => a - b).join() &&
    turnedBack.length === 0;
  const says = `${sold.length} seats sold, and ${elsewhere.length} others at another venue; ${grey.length} are grey, ${turnedBack.length} turned back`;
  report(`the page (${SCREENSHOT})`, { holds, says });
}

await experiment(async (bed) => {
  const env = { CORS_ORIGINS: pageOrigin, PERSONAL_KEYS_IN_DATABASE: 'true' };
  const tickets = await installProject(bed, { example: 'tickets', env });
  cpSync(tickets.path('node_modules/tradewind/examples/tickets/page'), tickets.path('page'), { recursive: true });
  // This is the command of the example's README. Without the last flag, esbuild would end since it has no input.
  const serving = `page/main.ts --bundle --format=esm --outdir=page --servedir=page --serve=127.0.0.1:${pagePort}`;
  tickets.launch('node_modules/.bin/esbuild', ...serving.split(' '), '--watch=forever');
  site = await launchHosted(tickets);
  const browser = await launchBrowser();
  bed.defer(() => browser.close());
  await run(await browser.newPage({ viewport: { width: 640, height: 520 } }));
});
