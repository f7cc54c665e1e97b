import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { SagaStory } from '@tradewind/core/sagas/inspection/schemas.ts';
import { consoleLink } from '@tradewind/run/running-system/console-secret.ts';
import type { Browser, Page } from 'playwright-core';
import { Bed } from '../bed/bed.ts';
import type { Client } from '../bed/client.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import { today } from '../bed/versions.ts';
import { launchBrowser } from '../harness/browser.ts';
import { describeWith } from '../harness/describe-with.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { startProxy } from './proxy.ts';
import { answerDialog, visitConsole } from './visit.ts';

jest.setTimeout(120_000);

const file = path.join(import.meta.dirname, 'mistakes/system.ts');
const PARKED = '/parked/shop.view.notes.v1';

let browser: Browser;
let project: Project;
let client: Client;
let link: string;

/** Starts the system as a user does, since only a process of its own knows which files are the user's. */
async function start(env: NodeJS.ProcessEnv): Promise<void> {
  project = new Project(new Bed('mistakes'), 'shop', { checkout: today, env: { TRADEWIND_SYSTEM: file, ...env } });
  const system = await launch(project, 'embedded', { args: [file] });
  client = await system.connect({ retryOn: [0, 503] });
  link = consoleLink({ origin: system.origin(), consoleSecret: project.read('.tradewind/console-secret').trim() });
}

const visit = (address: string, use: (page: Page) => Promise<void>, ...provoked: number[]) =>
  visitConsole(browser, `${link}&${address}`, use, { provoked });
const go = (page: Page, address: string) => page.evaluate(`location.hash = ${JSON.stringify(address)}`);
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const field = (page: Page, name: string) => page.getByRole('textbox', { name });
const shows = (page: Page, text: string | RegExp) => page.getByRole('main').getByText(text).first().waitFor();
const switchOn = (...names: string[]) => client.call(`/switches?on=${names.join()}`);
const enter = (tillId: string, note: string) => client.call('/entries', { tillId, note });
const readSaga = (id: string) => client.call<SagaStory>(`/sagas/order/${id}`);
const listParked = async () =>
  (await client.call<{ records: { id: string; key: string }[] }>(`${PARKED}?state=parked&limit=200`)).records;
const setWorker = (verb: string) => client.call(`/worker-states/mail/${verb}`, { worker: 'mail.stamp' });

/** Returns the place of a text in the system's file, as `system.ts:LINE`. */
function placeOf(text: string): string {
  return `system.ts:${
    readFileSync(file, 'utf8')
      .split('\n')
      .findIndex((line) => line.includes(text)) + 1
  }`;
}

async function expectThrown(page: Page, error: string, code: string): Promise<void> {
  await page
    .locator('.thrown')
    .filter({ hasText: error })
    .filter({ hasText: placeOf(code) })
    .waitFor();
}

async function filterBy(page: Page, name: string, text: string): Promise<void> {
  await field(page, name).fill(text);
  await field(page, name).press('Enter');
  await page.waitForURL((url) => url.hash.includes(new URLSearchParams({ '': text }).toString()));
}

describeWith('chromium', () => {
  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => browser.close());

  describe('in one process', () => {
    beforeAll(() => start({ NEEDS_OPERATOR_MS: '500' }));
    afterAll(() => project.bed.close());

    test('the instance of a failed request leads to its exception and its line, without what the request has sent', () =>
      visit('/traces', async (page) => {
        const secret = { note: 'Grace Hopper' };
        for (const [target, body, error, code] of [
          ['/entries', { tillId: 'decide', ...secret }, 'RangeError: decide cannot take [hidden]', 'decide cannot'],
          ['/entries', { tillId: 'evolve', ...secret }, 'evolve is stuck', 'evolve is stuck'],
          ['/guarded', { tillId: 'any', ...secret }, 'RangeError: allow is unsure', 'allow is unsure'],
          ['/notes', undefined, 'column "noet" does not exist, in the query all-notes', 'select noet'],
          ['/forgetful', undefined, 'needs the view notes in its "uses"', 'use(notes'],
        ] as const) {
          const answer = await client.send<{ instance: string }>(target, body);
          await go(page, `#/traces/${answer.body.instance}`);
          await expectThrown(page, error, code);
          expect(await page.getByRole('main').innerText()).not.toContain('Hopper');
        }
        await shows(page, 'logs warn: about to read the notes');
      }));

    test('a failed request is on the first tab, and is found by its instance, status, path and caller', () =>
      visit('/traces', async (page) => {
        const token = await project.with({ TRADEWIND_OPERATOR: 'finder' }).tradewind('token', '--role', 'operator');
        const { body } = await client.send<{ instance: string }>('/notes', undefined, { token });
        const refused = await client.send<{ instance: string }>('/entries', { tillId: 'no note' });
        const links = page.getByRole('table').getByRole('link');
        await links.getByText('GET /notes').first().waitFor();
        for (const [text, found] of [
          [body.instance, ['GET /notes']],
          ['422', ['POST /entries']],
          ['/forgetful', ['GET /forgetful']],
          [refused.body.instance, ['POST /entries']],
          ['operator:finder', ['GET /notes']],
        ] as const) {
          await filterBy(page, 'search', text);
          await waitUntil(
            `${text} finds ${found.join()}`,
            async () => (await links.allInnerTexts()).join() === found.join(),
          );
        }
      }));

    test('Send, pressed twice, makes one order, unless the second is meant', () =>
      visit('/routes?route=POST+%2Forders', async (page) => {
        const count = async () => (await client.call<{ sagas: object[] }>('/sagas/order?state=all')).sagas.length;
        await field(page, 'note').fill('twice');
        await button(page, 'Send').click();
        await shows(page, 'Its trace');
        await button(page, 'Send').click();
        await shows(page, 'This request was sent already');
        expect(await count()).toBe(1);
        await button(page, 'Do it once more').click();
        await waitUntil('there are two', async () => (await count()) === 2);
      }));

    test('what was typed into a form outlasts JSON, the trace and another route, and so does the token', () =>
      visit('/routes?route=POST+%2Fentries', async (page) => {
        const token = client.options.token;
        const typed = () => Promise.all(['tillId', 'note', 'token'].map((name) => field(page, name).inputValue()));
        await page.getByText('Send as somebody else').click();
        await field(page, 'token').fill(token);
        await button(page, 'Edit as JSON').click();
        await field(page, 'body').fill('{ "tillId": "t1", "colour": "red" }');
        await button(page, 'Back to the fields').click();
        await shows(page, 'The fields cannot show');
        await field(page, 'body').fill('{ "tillId": "t1", "note": "quiet" }');
        await button(page, 'Back to the fields').click();
        await button(page, 'Send').click();
        await page.getByRole('link', { name: 'Its trace' }).click();
        await shows(page, 'append events');
        await page.goBack();
        expect(await typed()).toEqual(['t1', 'quiet', token]);
        await page.getByRole('link', { name: 'POST /orders' }).click();
        await field(page, 'orderId').waitFor();
        expect(await field(page, 'token').inputValue()).toBe(token);
        await page.getByRole('link', { name: 'POST /entries' }).click();
        await shows(page, 'Its trace');
        expect(await typed()).toEqual(['t1', 'quiet', token]);
      }));

    test('going back to the retired rows makes them live, and what deletes rows asks first', () =>
      visit('/views/shop.notes', async (page) => {
        const cell = (name: string) => page.getByRole('cell', { name, exact: true }).waitFor();
        await cell('quiet');
        await switchOn('loud');
        await button(page, 'Rebuild from the log').click();
        await button(page, 'Accept the differences').waitFor();
        expect(await answerDialog(page, button(page, 'Discard the candidate'), false)).toMatch(
          'deletes the candidate (1 row)',
        );
        await answerDialog(page, button(page, 'Accept the differences'), true);
        await cell('QUIET');
        await switchOn();
        expect(await answerDialog(page, button(page, 'Drop the retired one'), false)).toMatch(
          'retired generation (1 row)',
        );
        await answerDialog(page, button(page, 'Go back to the retired one'), true);
        await cell('quiet');
      }));

    test('a projection is not up to date while it is rebuilt, nor while it lacks a parked event', () =>
      visit('/views/shop.entries', async (page) => {
        await shows(page, 'up to date');
        await switchOn('slow');
        expect(await answerDialog(page, button(page, 'Empty the tables, and rebuild'), true)).toMatch('(1 row)');
        await shows(page, 'being built');
        await switchOn();
        await enter('t2', 'torn');
        await shows(page, 'lacks parked events');
        expect(await page.getByText('up to date').count()).toBe(0);
        await go(page, '#/traces/t2');
        await expectThrown(page, 'relation "entrys" does not exist', 'into entrys');
      }));

    test('the ledger holds only so far while a record is parked, as the command line says', () =>
      visit('/ledger', async (page) => {
        for (const note of ['wet', 'later', 'last']) await enter('p1', note);
        await waitUntil('three are parked', async () => (await listParked()).length === 3);
        await button(page, 'Check the ledger').click();
        await page.getByText('holds so far', { exact: true }).waitFor();
        await page
          .getByRole('listitem')
          .filter({ has: page.getByTitle('views-equal-their-fold') })
          .getByRole('img', { name: 'holds so far' })
          .waitFor();
        await shows(page, (await project.judge('ledger', 'check')).split('\n').at(-1) ?? 'no verdict');
      }));

    test('a fold that fails has its line in the trace, and its parked records are found by the id that they show', () =>
      visit('/traces/p1', async (page) => {
        await expectThrown(page, 'the page is smudged', 'is smudged');
        await go(page, `#${PARKED}?key=p1`);
        await shows(page, 'key shop/p1');
        await page.getByText('2 later events of this key').click();
        await page.locator('.stuck').nth(2).waitFor();
      }));

    test('a record is dropped only with a reason, under the name of a person, and those behind it say what they need', () =>
      visit(PARKED, async (page) => {
        await field(page, 'Acting as').fill('Olga Müller');
        await field(page, 'Acting as').blur();
        await answerDialog(page, button(page, 'Drop…').first(), ' ');
        await shows(page, 'Nothing was done, since you gave no reason.');
        await answerDialog(page, button(page, 'Drop…').first(), 'unreadable');
        await shows(page, 'it goes on when that key is redriven');
        expect(await page.getByText('behind an earlier').count()).toBe(0);
        await button(page, 'Redrive its key').first().click();
        await shows(page, 'No record is parked.');
        await page.getByRole('link', { name: 'dropped' }).click();
        await shows(page, 'Dropped by operator:Olga Müller');
        expect(await project.tradewind('parked', 'list', '--dropped')).toMatch('by operator:Olga Müller');
      }));

    test('a row that lacks a dropped event breaks the ledger', () =>
      visit('/ledger', async (page) => {
        await button(page, 'Check the ledger').click();
        await shows(page, 'The ledger is broken: views-equal-their-fold.');
        await shows(page, /shop\.notes p1: .*the page is smudged/);
      }));

    test('an emptied last page gives way to the one before, and Redrive all goes by the key that is typed', async () => {
      await enter('one', 'wet');
      await waitUntil('the oldest is parked', async () => (await listParked()).length === 1);
      for (let n = 1; n <= 25; n += 1) await enter(`many-${n}`, 'wet');
      await waitUntil('a page is full', async () => (await listParked()).length === 26);
      await visit(`${PARKED}?cursor=25`, async (page) => {
        await shows(page, 'key shop/one');
        await switchOn('dry');
        await field(page, 'key').fill('one');
        expect(await answerDialog(page, button(page, 'Redrive all…'), true)).toMatch('1 record of one');
        await shows(page, 'key shop/many');
        expect(await page.locator('.stuck').count()).toBe(25);
      });
      await switchOn();
    });

    test('a saga that waits for a paused worker names the pause, and needs no operator', async () => {
      await client.call('/orders', { orderId: 'dry', note: 'inkless' });
      await waitUntil('it has waited long', async () => (await readSaga('dry')).needsOperator !== undefined);
      await setWorker('pause');
      await visit('/sagas/order?state=open', async (page) => {
        await shows(page, 'The worker mail.stamp was paused by');
        await shows(page, 'running, worker paused');
        await page.getByRole('link', { name: 'needs an operator 0' }).waitFor();
        await page.getByRole('link', { name: 'dry', exact: true }).click();
        await expectThrown(page, 'the stamp has no ink', 'has no ink');
        await shows(page, 'The worker mail.stamp was paused by');
        expect(await page.getByRole('main').innerText()).not.toMatch(/needs an operator/);
      });
    });

    test('Cancel all that match goes by what is typed, and a wrong age gets a sentence', () =>
      visit(
        '/sagas/order',
        async (page) => {
          await button(page, 'Cancel all that match…').click();
          await shows(page, '1 saga would be cancelled');
          await field(page, 'older than').fill('2h');
          expect(await button(page, 'Cancel 1 saga').count()).toBe(0);
          await button(page, 'Cancel all that match…').click();
          await shows(page, '0 sagas would be cancelled');
          await shows(page, 'Filtered by: older than 2h');
          await filterBy(page, 'older than', 'abc');
          await shows(page, 'Check the field “older than”. Write it as 60s, 15m, 2h or 7d.');
          expect(await page.getByText('No answer yet.').count()).toBe(0);
        },
        422,
      ));

    test('the refusal to cancel a saga that has confirmed meanwhile stays', () =>
      visit('/sagas/order/dry', async (page) => {
        const asked = page.waitForEvent('dialog');
        const pressed = button(page, 'Cancel').click();
        const dialog = await asked;
        await switchOn('dry');
        await setWorker('resume');
        await waitUntil('it has confirmed', async () => (await readSaga('dry')).state === 'confirmed');
        await dialog.accept();
        await pressed;
        await button(page, 'Cancel').waitFor({ state: 'detached' });
        await shows(page, 'The order is not cancelled');
      }));

    test('a dead letter counts its attempts, and two operators who act on it learn what has become of it', async () => {
      await client.call('/orders', { orderId: 'full', note: 'bounce' });
      await visit('/dead-letters', (one) =>
        visit('/dead-letters', async (other) => {
          await one.locator('.stuck').filter({ hasText: '2 attempts' }).getByText('attempt 2 of 2 failed').waitFor();
          // The question holds the other page still, so that it acts on what it has seen before.
          const asked = other.waitForEvent('dialog');
          const pressed = button(other, 'Archive…').click();
          const dialog = await asked;
          expect(await answerDialog(one, button(one, 'Redrive all…'), true)).toMatch(
            'Put 1 dead letter back into mail.send?',
          );
          await shows(one, 'It was redriven, and has died again.');
          await dialog.accept('hopeless');
          await pressed;
          await shows(other, 'Nothing was archived. Somebody else has redriven or archived it');
          await shows(other, 'It was redriven, and has died again.');
        }),
      );
    });

    test('behind a prefix, the lock screen takes the printed line or a quoted secret, and an outdated link does no harm', async () => {
      const [origin = '', secret = ''] = link.split('/console#secret=');
      const proxy = await startProxy(origin, '/ops');
      const address = `${proxy.url.replace(/\/ops$/, '')}/ops/console`;
      try {
        for (const pasted of [
          `Tradewind is up: ${link}  (API documents at ${origin}/docs, Ctrl-C stops)`,
          `"${secret}"`,
        ]) {
          const page = await browser.newPage();
          await page.goto(`${address}#/queues`);
          await page.getByLabel('Link or secret').fill(pasted);
          await page.keyboard.press('Enter');
          await shows(page, 'Work queues');
          expect(page.url()).toBe(`${address}#/queues`);
          await page.goto(`${address}#secret=outdated&/ledger`);
          await page.reload();
          await shows(page, 'Check the ledger');
          await page.goto('about:blank');
          await page.goto(`${address}#secret=outdated&/dead-letters`);
          await shows(page, 'the mailbox is full');
          await page.close();
        }
      } finally {
        proxy.close();
      }
    });
  });

  describe('with a process for each service, and no tracing', () => {
    beforeAll(() => start({ REPLICAS: '1' }));
    afterAll(() => project.bed.close());

    test('a dead letter leads to its saga, and a failed request to its line', async () => {
      await client.call('/orders', { orderId: 'full', note: 'bounce' });
      const { body } = await client.send<{ instance: string }>('/notes');
      await visit(
        '/dead-letters',
        async (page) => {
          await page.getByRole('link', { name: 'Open its saga' }).click();
          await expectThrown(page, 'the mailbox is full', 'mailbox is full');
          await go(page, `#/traces/${body.instance}`);
          await expectThrown(page, 'in the query all-notes', 'select noet');
        },
        404,
      );
    });
  });
});
