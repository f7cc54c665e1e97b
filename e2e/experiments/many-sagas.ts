import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { experiment, report } from '../../test/bed/experiment.ts';
import { readNumber } from '../../test/bed/settings.ts';
import { openInn, type Inn } from '../../test/console/incidents/inn.ts';
import { launchBrowser } from '../../test/harness/browser.ts';
import { sql } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

// Times the console's pages beside many sagas. Those are copies of two real ones, made in the database: they have events
// and timers, but no rows in views.

const SAGAS = readNumber('SAGAS', 100_000);
const OPEN = readNumber('OPEN', 1_000);
/** The copies take the positions below this one, which the relay has passed. */
const RESERVED = 100 * (SAGAS + 1);
const LIMIT_MS = 1_000;
/** An idle connection of PostgreSQL reports its statistics within this time. */
const STATISTICS_MS = 11_000;

/** Each page, with a text that shows once its data has come. */
const PAGES = {
  '#/map': 'sagas of booking at greet',
  '#/sagas/booking': 'seed-ended',
  '#/sagas/booking?state=open': 'seed-open',
  '#/sagas/booking?state=cancelled': 'There is none',
  '#/sagas/audit': 'There is none.',
  '#/sagas/booking/seed-ended-7': 'SagaEnded',
  '#/_search/seed-ended-7': 'saga booking',
  '#/_workers': 'repairs',
  '#/_schedules': 'desk.yearly',
  '#/views/desk.stays': 'room-of-seed-ended',
  '#/queues': 'desk.greet',
  '#/parked': 'No record is parked',
  '#/traces': 'POST /bookings',
};

await experiment(async (bed) => {
  const inn = await openInn(bed, 'serve');
  const database = inn.system.databaseUrl('desk');
  await addSagas(inn, database);
  const browser = await launchBrowser();
  bed.defer(() => browser.close());
  const page = await browser.newPage();
  await page.goto(`${inn.link}&/ledger`);
  await page.getByText('live', { exact: true }).waitFor();
  const before = await countScans(database);
  for (const [address, text] of Object.entries(PAGES)) {
    const { shownMs, slowestMs } = await timePage(page, address, text);
    const says = `shown after ${shownMs} ms; its slowest request took ${slowestMs} ms`;
    report(address, { holds: Math.max(shownMs, slowestMs) < LIMIT_MS, says });
  }
  await page.close();
  const scans = (await countScans(database)) - before;
  report('scans of the events', { holds: scans === 0, says: String(scans) });
});

async function addSagas(inn: Inn, database: string): Promise<void> {
  await sql(database, `select setval('positions', ${RESERVED})`);
  await inn.book('seed-ended');
  await inn.untilState('seed-ended', 'confirmed');
  await inn.pause('desk.greet');
  await inn.book('seed-open');
  await waitUntil('one waits', async () => (await inn.readSaga('seed-open')).steps[0] === 'greet');
  // A trigger would put the copies into the log.
  const copy = (seed: string, from: number, to: number) => `
    alter table events disable trigger user;
    insert into events (position, stream, version, envelope)
    select 100 * n + version, stream || '-' || n, version, replace(envelope::text, '${seed}', '${seed}-' || n)::json
    from generate_series(${from}, ${to}) n, events where stream = 'booking-${seed}' order by 1;
    alter table events enable trigger user`;
  await sql(database, copy('seed-ended', 1, SAGAS - OPEN));
  await sql(database, copy('seed-open', SAGAS - OPEN + 1, SAGAS));
  await sql(
    database,
    `insert into timers select id || '-' || n, due_at + 3600000, replace(data::text, 'seed-open', 'seed-open-' || n)::json
    from generate_series(${SAGAS - OPEN + 1}, ${SAGAS}) n, timers where id = 'booking:seed-open'`,
  );
  await sql(database, 'vacuum analyze events, timers');
}

async function countScans(database: string): Promise<number> {
  await sleep(STATISTICS_MS);
  const [row] = await sql<{ scans: number }>(database, `select pg_stat_get_numscans('events'::regclass)::int as scans`);
  return row?.scans ?? NaN;
}

async function timePage(page: Page, address: string, text: string) {
  await page.evaluate(`location.hash = '#/ledger'`);
  await page.getByText('Check the ledger').waitFor();
  await page.evaluate('performance.clearResourceTimings()');
  const began = performance.now();
  await page.evaluate(`location.hash = ${JSON.stringify(address)}`);
  await page.getByRole('main').getByText(text).first().waitFor();
  const shownMs = Math.round(performance.now() - began);
  await sleep(3 * LIMIT_MS);
  const slowest = await page.evaluate(
    `Math.max(0, ...performance.getEntriesByType('resource').map((each) => each.duration))`,
  );
  return { shownMs, slowestMs: Math.round(Number(slowest)) };
}
