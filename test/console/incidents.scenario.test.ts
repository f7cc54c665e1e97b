import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import { Client } from 'pg';
import type { Browser, Page } from 'playwright-core';
import { Bed } from '../bed/bed.ts';
import { launchBrowser } from '../harness/browser.ts';
import { describeWith } from '../harness/describe-with.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { INN_FILE, openInn, type Inn } from './incidents/inn.ts';
import { findAndCure, PLANTED } from './incidents/planted.ts';
import { answerDialog, expectPagesToFit, PHONE, visitConsole } from './visit.ts';

jest.setTimeout(120_000);

const PARKED = '/parked/desk.view.stays.v1';

let bed: Bed;
let browser: Browser;
let inn: Inn;

const visit = (address: string, use: (page: Page) => Promise<void>, ...provoked: number[]) =>
  visitConsole(browser, `${inn.link}&${address}`, use, { provoked });
const go = (page: Page, address: string) => page.evaluate(`location.hash = ${JSON.stringify(address)}`);
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const link = (page: Page, name: string) => page.getByRole('main').getByRole('link', { name, exact: true }).first();
const shows = (page: Page, text: string | RegExp) => page.getByRole('main').getByText(text).first().waitFor();
const row = (page: Page, text: string | RegExp) => page.getByRole('row').filter({ hasText: text });
const textOf = (page: Page) => page.getByRole('main').innerText();

/** Waits for an error of the trace, at the line of the system's file that has this code. */
function expectThrown(page: Page, error: string, code: string): Promise<void> {
  const line =
    readFileSync(INN_FILE, 'utf8')
      .split('\n')
      .findIndex((each) => each.includes(code)) + 1;
  return page
    .locator('.thrown')
    .filter({ hasText: error })
    .filter({ hasText: `system.ts:${line}` })
    .first()
    .waitFor();
}

async function search(page: Page, id: string): Promise<void> {
  await page.getByRole('searchbox', { name: 'Find by id' }).fill(id);
  await page.keyboard.press('Enter');
}

async function parkBookings(...ids: string[]): Promise<void> {
  inn.switchOn('wet');
  for (const id of ids) {
    await inn.book(id);
    await waitUntil('its last event is parked', async () =>
      JSON.stringify(await inn.client.call(`${PARKED}?key=${id}`)).includes('greeted'),
    );
  }
}

describeWith('chromium', () => {
  beforeAll(async () => {
    bed = new Bed('incidents');
    [browser, inn] = await Promise.all([launchBrowser(), openInn(bed, 'serve', { NEEDS_OPERATOR_MS: '1000' })]);
  });
  afterAll(() => Promise.all([browser.close(), bed.close()]));

  test.each(PLANTED)(
    'the first page, the map and status name the incident "$mark" once, and lead to its cure',
    (planted) => visit('', async (page) => expect(await findAndCure(inn, page, planted)).toBeLessThanOrEqual(2)),
  );

  test('a booking that is cancelled behind a paused worker names the pause, and no skip is its main button', async () => {
    inn.bank.isDown = true;
    await inn.book('behind');
    await visit('/sagas/booking/behind', async (page) => {
      await shows(page, /^Last error of charge.*fetch failed: read ECONNRESET/);
      await expectThrown(page, 'fetch failed: read ECONNRESET', 'worker(desk.Charge');
      await go(page, '#/_workers');
      await answerDialog(page, button(page, 'pause desk.charge'), 'the bank is repaired');
      await row(page, /paused.*the bank is repaired.*Last error: fetch failed/).waitFor();
      inn.bank.isDown = false;
      await inn.client.call('/bookings/behind/cancel', {});
      await waitUntil(
        'it has waited long',
        async () => (await inn.readSaga('behind')).needsOperator?.step === 'refund',
      );
      await page.goBack();
      await shows(page, 'compensating, worker paused');
      await shows(page, /^Last error of charge/);
      await button(page, 'Skip or answer refund…').waitFor();
      expect(await page.locator('.primary, .cure').allInnerTexts()).toEqual(['Open the worker']);
      expect(await textOf(page)).not.toMatch(/needs an operator|Last error of refund/);
      const shown = await inn.project.tradewind('sagas', 'show', 'behind');
      expect(shown).toMatch(
        /^cause +The worker desk.charge was paused.*workers resume desk.charge$[^]*^last error +charge/m,
      );
      expect(shown).not.toContain('sagas skip');
      await link(page, 'Open the worker').click();
      await button(page, 'resume desk.charge').click();
    });
    await inn.untilState('behind', 'cancelled');
  });

  test('a failing booking comes first in the list with the causes of its error, and its worker is failing', async () => {
    inn.switchOn('hoarse');
    await inn.book('hoarse');
    await visit('/sagas/booking', async (page) => {
      await row(page, /^hoarse.*greet: no greeting: cannot spell \[hidden\]/).waitFor();
      await go(page, '#/_workers');
      await row(page, /^desk.greetfailing/).waitFor();
      await go(page, '#/traces/hoarse');
      await expectThrown(page, 'no greeting: cannot spell [hidden]', 'no greeting');
      await shows(page, /\d+ times/);
      expect(await page.getByText('task not done').count()).toBeLessThan(4);
      expect(await textOf(page)).not.toContain('Hopper');
      inn.switchOn('rude');
      inn.switchOff('hoarse');
      await expectThrown(page, 'rude word', 'worker(desk.Greet');
    });
    inn.switchOff('rude');
    await inn.untilState('hoarse', 'confirmed');
  });

  test('a saga whose command is a dead letter keeps its error, and links to the dead letter', async () => {
    inn.switchOn('mute');
    await inn.book('dead');
    await waitUntil('it was sent again', async () => ((await inn.readSaga('dead')).waits?.[0]?.attempt ?? 0) > 2);
    await visit('/sagas/booking/dead', async (page) => {
      await shows(page, /^Last error of greet.*the language is unknown/);
      expect(await inn.project.tradewind('sagas', 'show', 'dead')).toMatch(
        /the language is unknown[^]*is a dead letter/,
      );
      await link(page, 'Open the dead letters').click();
      inn.switchOff('mute');
      await button(page, 'Redrive').click();
    });
    await inn.untilState('dead', 'confirmed');
  });

  test('a saga names the paused worker that its child waits for', async () => {
    await inn.pause('desk.greet');
    await inn.client.call('/tours', { bookingId: 'alps', roomId: 'hut', guest: 'Grace Hopper' });
    await visit('/sagas/tour/alps', async (page) => {
      await shows(page, 'The worker desk.greet was paused');
      await link(page, 'leg leg-of-alps').waitFor();
      expect(await inn.project.tradewind('sagas', 'show', 'alps')).toMatch(
        /^cause +The worker desk.greet was paused.*\nstuck at +its child leg leg-of-alps$/m,
      );
      await link(page, 'Open the worker').click();
      await button(page, 'resume desk.greet').click();
      await go(page, '#/sagas/tour?state=confirmed');
      await link(page, 'alps').waitFor();
    });
  });

  test("a saga names its child's parked answer, and goes on when that is redriven", async () => {
    inn.switchOn('smudged');
    await inn.client.call('/tours', { bookingId: 'fjords', roomId: 'cabin', guest: 'Grace Hopper' });
    await visit('/sagas/tour/fjords', async (page) => {
      await shows(page, /desk.leg has \d parked records?/);
      await shows(page, 'the card is smudged');
      for (const id of ['fjords', 'leg-of-fjords'])
        expect(await inn.project.tradewind('sagas', 'show', id)).toMatch(/^cause +desk.leg has.*the card is smudged/m);
      await link(page, 'Open the parked records').click();
      inn.switchOff('smudged');
      await button(page, 'Redrive its key').click();
      await go(page, '#/sagas/tour?state=confirmed');
      await link(page, 'fjords').waitFor();
    });
  });

  test("a route's failed fetch has its cause and a line, and opening its trace makes no failed request", async () => {
    inn.bank.isDown = true;
    const { body } = await inn.client.send<{ instance: string }>('/rates');
    inn.bank.isDown = false;
    await visit('', async (page) => {
      await search(page, body.instance);
      await link(page, 'trace').click();
      await expectThrown(page, 'fetch failed: read ECONNRESET', "'/rates'");
      await go(page, '#/traces?show=failed');
      await row(page, 'GET /rates').waitFor();
      expect(await row(page, /GET \/(sagas|aggregates|views)/).count()).toBe(0);
    });
  });

  test('one search finds a saga, its row and its trace, which link to each other and to the aggregate', () =>
    visit('', async (page) => {
      await search(page, 'wet');
      await link(page, 'saga booking').waitFor();
      await link(page, 'view desk.stays').click();
      await row(page, 'wetroom-of-wetgreeted').waitFor();
      expect(await row(page, 'room-of').count()).toBe(1);
      await link(page, 'room-of-wet').click();
      await link(page, 'aggregate rooms.room').click();
      await link(page, 'wet').click();
      await link(page, 'saga booking').click();
      await link(page, 'view desk.stays').waitFor();
      await search(page, '<img src=x>');
      await shows(page, 'No saga, aggregate, row of a view or recent trace has this id.');
      expect(await page.locator('img').count()).toBe(0);
    }));

  test('the sagas begin with the newest, and the way back keeps the tab, the filter and the place', () =>
    visit('/sagas/booking', async (page) => {
      const ids = page.getByRole('table', { name: 'Sagas of booking' }).getByRole('link');
      await ids.first().waitFor();
      expect((await ids.allInnerTexts()).slice(0, 4)).toEqual(['dead', 'hoarse', 'behind', 'frozen']);
      await shows(page, 'goes on with Charged');
      await page.setViewportSize({ width: 1280, height: 400 });
      const address = '#/sagas/booking?state=confirmed&newerThan=1h';
      await go(page, address);
      await link(page, 'slow-3').scrollIntoViewIfNeeded();
      const top = await page.evaluate('scrollY');
      await link(page, 'slow-3').click();
      await link(page, 'Back to the list').click();
      await waitUntil('it is at its place', async () => (await page.evaluate('scrollY')) === top, { withinMs: 10_000 });
      expect(top).toBeGreaterThan(0);
      expect(new URL(page.url()).hash).toBe(address);
    }));

  test('sagas list --newest begins with the newest saga, and its pages skip and repeat none while sagas start', async () => {
    const list = async (...options: string[]) => {
      const words = ['sagas', 'list', '--saga', 'booking', '--state', 'all', '--json', ...options];
      const [page] = [JSON.parse(await inn.project.tradewind(...words)) as SagaList | SagaList[]].flat();
      return { ids: page!.sagas.map(({ id }) => id), next: page!.nextCursor };
    };
    const before = await list('--limit', '100');
    let page = await list('--newest', '--limit', '15');
    const ids = [...page.ids];
    await inn.book('latest');
    while (page.next) {
      page = await list('--newest', '--limit', '15', '--cursor', page.next);
      ids.push(...page.ids);
    }
    expect(ids.slice(0, 4)).toEqual(['dead', 'hoarse', 'behind', 'frozen']);
    expect(ids.toSorted()).toEqual(before.ids.toSorted());
    await inn.untilState('latest', 'confirmed');
  });

  test('the sentence about the outage that a saga outlasts is not bold under an outage', async () => {
    await inn.pause('desk.greet');
    await inn.book('calm');
    await visit('/sagas/booking', async (page) => {
      await shows(page, 'The worker desk.greet was paused');
      const sentence = page.getByText(/^This saga .*outage/);
      expect(await sentence.locator('strong, b').count()).toBe(0);
      expect(await sentence.getAttribute('class')).toBe('quiet');
      await link(page, 'Open the worker').click();
      await button(page, 'resume desk.greet').click();
    });
    await inn.untilState('calm', 'confirmed');
  });

  test('a rebuild does not begin at "0 of 0", and counts one row that differs in the singular', () =>
    visit('/views/desk.stays', async (page) => {
      // A rebuild knows its total within moments, so the test holds its report at the start.
      await page.route('**/rebuild?countUpTo=*', async (route) => {
        const report = (await (await route.fetch()).json()) as object;
        await route.fulfill({ json: { ...report, state: 'running', records: 0, total: 0 } });
      });
      await shows(page, 'It is starting.');
      expect(await textOf(page)).not.toContain('0 of 0');
      await page.unrouteAll({ behavior: 'wait' });
      inn.switchOn('moved-calm');
      await button(page, 'Rebuild from the log').click();
      await shows(page, 'They differ in 1 row, such as calm.');
      inn.switchOff('moved-calm');
      await answerDialog(page, button(page, 'Discard the candidate'), true);
      await shows(page, 'discarded');
    }));

  test('parked events are grouped by key, a rebuild says that it lacks them, and the retired rows get them too', async () => {
    await parkBookings('wet-1', 'wet-2');
    inn.switchOff('wet');
    await visit(PARKED, async (page) => {
      await shows(page, /\d later events of this key/);
      expect(await page.locator('.stuck code').allInnerTexts()).toEqual(['desk/wet-2', 'desk/wet-1']);
      await go(page, '#/ledger');
      await button(page, 'Check the ledger').click();
      await link(page, 'Open the parked records').waitFor();
      expect(await textOf(page)).not.toMatch(/GET \/parked|views-equal-their-fold/);
      await go(page, '#/views/desk.stays?row.key=wet-1');
      await button(page, 'Rebuild from the log').click();
      await shows(page, /The rebuild has left out \d+ parked or dropped events/);
      await shows(page, 'lacks parked events');
      await page.getByRole('link', { name: /^\d+ records$/ }).click();
      await answerDialog(page, button(page, 'Redrive all…'), true);
      await shows(page, /\d+ records were handled again/);
      await page.goBack();
      const readStart = async () =>
        await inn.client.call<{ startedAt: string; state: string }>('/views/desk.stays/rebuild');
      const before = await readStart();
      await answerDialog(page, button(page, 'Go back to the retired one'), true);
      await waitUntil('it has gone back', async () => {
        const { startedAt, state } = await readStart();
        return startedAt !== before.startedAt && state === 'done';
      });
      await page.reload();
      await shows(page, 'up to date');
      await row(page, 'wet-1room-of-wet-1greeted').waitFor();
    });
  });

  test('a view that lacks a dropped event says so, and names the way back', async () => {
    await parkBookings('dropped');
    await visit(PARKED, async (page) => {
      await answerDialog(page, button(page, 'Drop…'), 'unreadable');
      await shows(page, 'it goes on when that key is redriven');
      await button(page, 'Redrive its key').click();
      await shows(page, 'No record is parked.');
      await go(page, '#/views/desk.stays');
      await shows(page, 'stays is not whole. It lacks a dropped event');
      await shows(page, 'correct the handler and raise the version');
      expect(await textOf(page)).not.toContain('up to date');
      await link(page, 'the dropped events').click();
      await shows(page, 'unreadable');
    });
    inn.switchOff('wet');
  });

  test('a schedule is paused, resumed and run in both places, and a run whose answer is lost has one effect', () =>
    visit('/_schedules', async (page) => {
      const countRuns = async () => (await inn.client.call<SagaList>('/sagas/audit?state=all')).sagas.length;
      await answerDialog(page, button(page, 'pause desk.yearly'), 'no auditor');
      await shows(page, 'no auditor');
      expect(await inn.project.judge('status')).toMatch(/^The schedule desk.yearly was paused by .*: no auditor/m);
      await go(page, '#/map');
      await row(page, /schedule yearly.*none: it is paused/).waitFor();
      await link(page, 'Open the schedules').click();
      expect(await inn.project.tradewind('schedules', 'list')).toMatch(
        /^desk.yearly +paused +0 3 29 2 \* .*-02-29T03:00.*no auditor$/m,
      );
      await page.route('**/run', (route) => route.fetch().then(() => route.abort()), { times: 1 });
      await answerDialog(page, button(page, 'run desk.yearly now'), true);
      await shows(page, 'may have taken effect all the same');
      await answerDialog(page, button(page, 'run desk.yearly now'), true);
      await shows(page, /The run yearly.by-hand-.* has begun/);
      expect(await countRuns()).toBe(1);
      await inn.project.tradewind('schedules', 'run', 'yearly');
      expect(await countRuns()).toBe(2);
      await inn.project.tradewind('schedules', 'resume', 'desk.yearly');
      await row(page, /^desk.yearlyrunning/).waitFor();
    }));

  test('the first page does not say that nothing is wrong while it cannot know', () =>
    visit('', async (page) => {
      await shows(page, 'Nothing is wrong.');
      await page.route('**/api/incidents', (route) => route.abort());
      await shows(page, 'Asking the services…');
      await page.unrouteAll();
      await shows(page, 'Nothing is wrong.');
      const locker = new Client(inn.system.databaseUrl('desk'));
      await locker.connect();
      try {
        await locker.query('begin; lock table tradewind_desk.timers');
        await shows(page, /Every service says that it is ready, but GET .* failed/);
      } finally {
        await locker.end();
      }
      await shows(page, 'Nothing is wrong.');
    }));

  test('the pages of incidents, workers, schedules and the search fit a phone', async () => {
    await inn.pause('desk.greet');
    const pages = {
      '#/map': 'repairs',
      '#/_workers': 'repairs',
      '#/_schedules': 'desk.yearly',
      '#/_search/wet': 'greeted',
    };
    await visitConsole(browser, inn.link, (page) => expectPagesToFit(page, pages), { viewport: PHONE });
  });
});
