import type { Page } from 'playwright-core';
import type { Inn } from './inn.ts';

/** An incident that a test plants. */
interface Planted {
  /** The words by which the first page and the map name it. */
  mark: string;
  /** What its entry on the first page must say, and the line of `tradewind status` too. */
  says: RegExp;
  plant(inn: Inn): Promise<unknown>;
  /** Removes the cause outside of the console. */
  mend?(inn: Inn): void;
  /** The button that cures it, on the page that the entry links to. Without one, it passes by itself. */
  button?: string;
}

async function bookMany(inn: Inn, prefix: string, count: number): Promise<void> {
  for (let n = 1; n <= count; n += 1) await inn.book(`${prefix}-${n}`);
}

export const PLANTED: Planted[] = [
  {
    mark: 'provider down',
    says: /The provider of desk.charge has been down.*ECONNRESET.*It holds up 16 sagas of booking at charge/s,
    plant(inn) {
      inn.bank.isDown = true;
      return bookMany(inn, 'down', 16);
    },
    mend: (inn) => void (inn.bank.isDown = false),
  },
  {
    mark: 'worker paused',
    says: /The worker desk.greet was paused by .*: repairs.*It holds up 2 sagas of booking at greet/s,
    plant: (inn) => inn.pause('desk.greet').then(() => bookMany(inn, 'paused', 2)),
    button: 'resume desk.greet',
  },
  {
    mark: 'parked events',
    says: /desk.view.stays.v1 has \d parked records.*the <b>book<\/b> is wet.*the later events of 1 key/s,
    plant(inn) {
      inn.switchOn('wet');
      return inn.book('wet');
    },
    mend: (inn) => inn.switchOff('wet'),
    button: 'Redrive its key',
  },
  {
    mark: 'dead letters',
    says: /desk.greet has 1 dead letter.*It holds up 1 saga of booking at greet/s,
    plant(inn) {
      inn.switchOn('mute');
      return inn.book('mute');
    },
    mend: (inn) => inn.switchOff('mute'),
    button: 'Redrive',
  },
  {
    mark: 'view lags',
    says: /desk.requests lags by \d+ s.*It holds up \d+ events/s,
    plant(inn) {
      inn.switchOn('slow');
      return bookMany(inn, 'slow', 15);
    },
    mend: (inn) => inn.switchOff('slow'),
  },
  {
    mark: 'needs an operator',
    says: /1 saga of booking needs an operator.*refund: /s,
    plant(inn) {
      inn.switchOn('frozen');
      return inn.book('frozen');
    },
    mend: (inn) => inn.switchOff('frozen'),
    button: 'Try refund again',
  },
];

const WITHIN = { timeout: 40_000 };

/**
 * Plants an incident, finds it alone on the first page, on the map and in `tradewind status`, and cures it by two clicks at most.
 * @returns the number of clicks
 */
export async function findAndCure(inn: Inn, page: Page, { mark, says, plant, mend, button }: Planted): Promise<number> {
  const entries = page.getByRole('list', { name: 'Incidents' }).getByRole('listitem');
  const entry = entries.filter({ hasText: mark }).filter({ hasText: says });
  await page.getByText('Nothing is wrong.').waitFor(WITHIN);
  await plant(inn);
  await entry.waitFor(WITHIN);
  await entries.nth(1).waitFor({ state: 'detached' });
  await page.locator('.node.troubled').getByText(mark, { exact: true }).waitFor();
  const verdict = (await inn.project.judge('status')).split('\n\n').at(-1) ?? '';
  if (!says.test(verdict)) throw new Error(`tradewind status does not agree: ${verdict}`);
  await entry.locator('.cure').click();
  mend?.(inn);
  if (button) await page.getByRole('button', { name: button, exact: true }).click();
  await page.getByRole('link', { name: /^Overview/ }).click();
  await page.getByText('Nothing is wrong.').waitFor(WITHIN);
  return button ? 2 : 0;
}
