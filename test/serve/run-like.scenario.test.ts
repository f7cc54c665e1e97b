import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { sql } from '../harness/database.ts';
import { lender, libraryOf, reporter } from '../systems/sample-library.ts';
import { SystemOnPostgres } from '../harness/system-on-postgres.ts';
import { waitUntil } from '../harness/wait-until.ts';

jest.setTimeout(60_000);

const east = lender('east');
const library = libraryOf(east.declared, reporter('north', east));

let bed: SystemOnPostgres;
beforeEach(() => void (bed = new SystemOnPostgres()));
afterEach(() => bed.close());

async function lend(loanId: string): Promise<void> {
  await bed.request('POST /east/loans', { bookId: loanId, loanId });
  const hasEnded = async () => (await bed.request(`GET /east/loans/${loanId}`)).body['status'] === 'ended';
  await waitUntil('the loan has ended', hasEnded);
}

test('the layout of the log does not take the balancer away from `start`', async () => {
  await bed.start(library, { LOG_LAYOUT: 'stores' });
  await lend('first');
  expect(await bed.readMetrics()).toContain('balancer_requests_total{');
});

test('with RUN_LIKE=serve, `start` calls services directly and rests, also while the log keeps copies', async () => {
  await bed.start(library, { RUN_LIKE: 'serve' });
  await lend('first');
  const polls = `select from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()
    and query_start > now() - interval '1.5 s' and query not like 'select to_json(array(%'`;
  await waitUntil('only the look runs', async () => (await sql(bed.databases['brokers'], polls)).length === 0);
  await lend('second');
  expect(await bed.readMetrics()).not.toContain('balancer_');
  expect(await bed.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
});
