import { rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { recoverPlatform } from '@tradewind/run/running-system/recovery.ts';
import { kill, makeSynchronous, query, startServer, startStandby } from '../../e2e/postgres-failover/servers.ts';
import { createFolder } from '../bed/bed.ts';
import { sql } from '../harness/database.ts';
import { OneDatabaseBed } from '../harness/one-database.ts';
import { SystemOnPostgres } from '../harness/system-on-postgres.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { lender, libraryOf } from '../systems/sample-library.ts';

jest.setTimeout(120_000);

const system = libraryOf(lender('east').declared);

test.each([
  ['a synchronous', []],
  ['an asynchronous', ['east']],
])('after the promotion of %s standby, `recover` holds %j', async (kind, held) => {
  const folder = createFolder('standby');
  const [first = 0, second = 0] = await findFreePorts(2);
  const primary = await startServer(path.join(folder, 'primary'), first);
  await primary.createDatabases(['east']);
  const standby = await startStandby(primary, path.join(folder, 'standby'), second);
  const platform = new SystemOnPostgres({ east: `postgres://tradewind@127.0.0.1:${first},127.0.0.1:${second}/east` });
  const lend = (bookId: string) => platform.request('POST /east/lend', { bookId, loanId: bookId });
  const plan = (restored?: string[]) =>
    recoverPlatform(system, () => ({ topology: 'embedded', databases: platform.databases }), {
      env: {},
      dryRun: true,
      restored,
    });
  try {
    if (kind === 'a synchronous') await makeSynchronous(primary);
    await platform.start(system);
    await lend('before');
    const hasLoan = async () => (await sql(standby.url('east'), 'select from events').catch(() => [])).length > 0;
    await waitUntil('the standby to have the loan', hasLoan);
    kill(primary);
    await query(standby, 'select pg_promote()');
    await waitUntil('a write', async () => (await lend('after')).status < 500, { withinMs: 60_000 });

    expect([(await plan()).held, (await plan(['east'])).held]).toEqual([held, ['east']]);
    expect(await platform.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
  } finally {
    await platform.close().finally(() => [primary, standby].forEach(kill));
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
});

test('under `serve`, requests that are sent once outlast a promotion, and the new start of the services', async () => {
  const folder = createFolder('standby');
  const [first = 0, second = 0] = await findFreePorts(2);
  const primary = await startServer(path.join(folder, 'primary'), first);
  await primary.createDatabases(['east']);
  const standby = await startStandby(primary, path.join(folder, 'standby'), second);
  const bed = OneDatabaseBed.at(`postgres://tradewind@127.0.0.1:${first},127.0.0.1:${second}/east`);
  try {
    await makeSynchronous(primary);
    const running = await bed.serve(system);
    const lend = (bookId: string) => bed.request(running, 'POST /east/lend', { bookId, loanId: bookId });
    const { status } = await lend('before');
    const before = running.current();
    kill(primary);
    const promoted = sleep(2_000).then(() => query(standby, 'select pg_promote()'));
    const answers = [];
    for (; [before, undefined].includes(running.current()); await sleep(100)) answers.push(lend(`b${answers.length}`));
    await promoted;

    expect((await Promise.all(answers)).filter((each) => each.status !== status)).toEqual([]);
    expect(status).toBeLessThan(300);
    expect(await bed.checkLedger(system)).toMatchObject({ holds: true, inFlight: 0 });
  } finally {
    await bed.close().finally(() => [primary, standby].forEach(kill));
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
});
