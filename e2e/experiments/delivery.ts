import { globSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import type { RunningSystem } from '../../test/bed/running-system.ts';
import { readChoice } from '../../test/bed/settings.ts';
import { launchBrowser } from '../../test/harness/browser.ts';
import { poll } from '../../test/harness/wait-until.ts';

// Plays examples/delivery in Chromium, with a page for each person. Under `serve`, the pages alternate between two processes.

const topology = readChoice('TOPOLOGY', 'serve', 'compose');
const SCREENSHOT = process.env.SCREENSHOT || path.join(tmpdir(), 'delivery.png');
const ADDRESS = '1 Canal Street';
/** This is longer than the restaurant's deadline. */
const PATIENCE_MS = 100_000;
const DOOR = `<body style="margin: 0; background: wheat"><div style="margin: 20px auto 0; width: 70px; height: 120px; background: teal">`;

type People = Record<'ada' | 'bob' | 'luigi' | 'kim' | 'lee', Page>;

async function openPage(system: RunningSystem, browser: Browser, person: { id: string; role: string; lat?: number }) {
  const { id, role, lat = 0 } = person;
  const token = await system.project.tradewind('token', '--customer', id, '--roles', role);
  const page = await browser.newPage({
    viewport: { width: 420, height: 600 },
    permissions: ['geolocation'],
    geolocation: { latitude: lat, longitude: 13.4 },
  });
  page.setDefaultTimeout(PATIENCE_MS);
  page.on('pageerror', (error) => report(`the script of ${id}`, { holds: false, says: error.message }));
  await page.goto(`${system.origin()}/#role=${role}&token=${token}`);
  if (role === 'courier') await page.waitForResponse((answer) => answer.url().endsWith('/position') && answer.ok());
  return page;
}

async function readFacts(page: Page): Promise<Record<string, string>> {
  const texts = await page.locator('#facts > *').allTextContents();
  return Object.fromEntries(texts.flatMap((text, at) => (at % 2 === 0 ? [[text, texts[at + 1]!]] : [])));
}

/** Waits until a page shows these facts of its order. A fact that is `undefined` must be absent. */
async function expectFacts(what: string, page: Page, expected: Record<string, string | undefined>): Promise<void> {
  let facts = {};
  const matches = async () => {
    const shown = (facts = await readFacts(page));
    return Object.entries(expected).every(([name, value]) => shown[name] === value) || undefined;
  };
  const holds = await poll(what, matches, { withinMs: PATIENCE_MS }).catch(() => false);
  report(what, { holds, says: JSON.stringify(facts) });
  if (!holds) throw new Error('The story cannot go on.');
}

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

/** Places an order. @returns its id */
async function order(page: Page, dish: string, card = 'visa'): Promise<string> {
  await page.getByLabel('Dish').selectOption(dish);
  await page.getByLabel('Card').selectOption(card);
  await page.getByLabel('Address').fill(ADDRESS);
  const answered = page.waitForResponse((answer) => answer.request().method() === 'POST');
  await click(page, 'Order');
  return ((await (await answered).json()) as { id: string }).id;
}

async function playRefusals({ ada, luigi }: People): Promise<string[]> {
  const unpaid = await order(ada, 'pizza', 'expired');
  await expectFacts('an expired card', ada, { reason: 'charge-rejected', refunded: undefined });
  const withdrawn = await order(ada, 'pizza');
  await expectFacts('the restaurant is asked', luigi, { status: 'waiting', address: undefined });
  await click(ada, 'cancel');
  await expectFacts('the customer cancels', ada, { reason: 'requested', refunded: 'true' });
  await expectFacts('the restaurant learns of it', luigi, { status: 'cancelled' });
  const declined = await order(ada, 'pizza');
  await click(luigi, 'decline');
  await expectFacts('the restaurant declines', ada, { reason: 'declined', refunded: 'true' });
  return [unpaid, withdrawn, declined];
}

async function playHandover({ ada, luigi, kim, lee }: People): Promise<string> {
  const orderId = await order(ada, 'pizza');
  await click(luigi, 'accept');
  await expectFacts('the nearest courier is asked', kim, { status: 'offered', address: undefined });
  await expectFacts('the customer sees no courier yet', ada, { status: 'offered', position: undefined });
  await expectFacts('that courier lets 30 s pass', kim, { status: 'no longer yours' });
  await click(lee, 'take');
  await expectFacts('the next one takes it', lee, { status: 'on-its-way', address: ADDRESS });
  await expectFacts('the customer sees that courier', ada, { position: '52.53, 13.4' });
  await expectFacts('the restaurant sees neither', luigi, {
    status: 'on-its-way',
    address: undefined,
    position: undefined,
  });
  return orderId;
}

async function playDelivery({ ada, lee }: People, browser: Browser): Promise<void> {
  const camera = await browser.newPage({ viewport: { width: 240, height: 140 } });
  await camera.setContent(DOOR);
  const buffer = await camera.screenshot();
  await lee.locator('input[type=file]').setInputFiles({ name: 'door.png', mimeType: 'image/png', buffer });
  await expectFacts('the courier delivers', lee, { status: 'delivered', address: undefined });
  await expectFacts('the customer no longer sees the courier', ada, { status: 'delivered', position: undefined });
  await click(ada, 'show the photo');
  await ada.waitForFunction('document.images[0]?.naturalWidth');
  const size = await ada.evaluate<number[]>('[document.images[0].naturalWidth, document.images[0].naturalHeight]');
  report('the photo', { holds: isDeepStrictEqual(size, [240, 140]), says: `${size.join(' × ')} pixels` });
}

async function saveSideBySide(browser: Browser, shots: Buffer[]): Promise<void> {
  const sheet = await browser.newPage({ viewport: { width: 422 * shots.length + 16, height: 620 } });
  await sheet.setContent(
    shots.map((shot) => `<img border=1 src="data:image/png;base64,${shot.toString('base64')}">`).join(''),
  );
  await sheet.screenshot({ path: SCREENSHOT });
  console.log(`The pages are in ${SCREENSHOT}.`);
}

await experiment(async (bed) => {
  const FILES_FOLDER = path.join(bed.folder, 'uploads');
  const project = await installProject(bed, { example: 'delivery', env: { FILES_FOLDER } });
  const system = await launch(project, topology, { processes: 2 });
  const browser = await launchBrowser();
  bed.defer(() => browser.close());
  const people = {
    ada: await openPage(system, browser, { id: 'ada', role: 'customer' }),
    luigi: await openPage(system, browser, { id: 'luigi', role: 'restaurant' }),
    kim: await openPage(system, browser, { id: 'kim', role: 'courier', lat: 52.521 }),
    lee: await openPage(system, browser, { id: 'lee', role: 'courier', lat: 52.53 }),
    bob: await openPage(system, browser, { id: 'bob', role: 'customer' }),
  };
  const { ada, bob, luigi, lee } = people;

  // Nobody has opened the page of the restaurant that cooks ramen.
  const ignored = await order(bob, 'ramen');
  const orderIds = [ignored, ...(await playRefusals(people)), await playHandover(people)];
  await system.kill('orders', 1);
  await lee.context().setGeolocation({ latitude: 52.54, longitude: 13.41 });
  await expectFacts('the position moves after a process was killed', ada, { position: '52.54, 13.41' });
  const shots = [await ada.screenshot(), await luigi.screenshot(), await lee.screenshot()];
  await playDelivery(people, browser);
  await saveSideBySide(browser, [...shots, await ada.screenshot()]);
  await expectFacts('a restaurant lets a minute pass', bob, { reason: 'step-timed-out', refunded: 'true' });

  await lee.close();
  for (const id of ['ada', 'lee']) await project.tradewind('personal-data', 'erase', id, '--confirm', id);
  const photos = globSync(`${FILES_FOLDER}/*/*`);
  report('photos after the erasure', { holds: photos.length === 0, says: photos.join() || 'none' });
  report('ledger', await judgeLedger(project, orderIds));
});
