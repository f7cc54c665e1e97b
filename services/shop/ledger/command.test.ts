import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { runTradewind, shopEdition } from '../../../test/harness/run-tradewind.ts';
import { execute, writeSampleDatabases, type SampleDatabases } from './conformance/databases.ts';
import { sampleRun } from './conformance/sample-run.ts';

let written: SampleDatabases;
let folder: string;

beforeAll(async () => {
  written = await writeSampleDatabases(sampleRun());
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-cli-'));
  writeFileSync(
    path.join(folder, 'platform.json'),
    JSON.stringify({
      topology: 'embedded',
      pid: process.pid,
      gateway: '',
      databases: written.databases,
      system: shopEdition.system.file,
      systemName: shopEdition.system.name,
    }),
  );
});
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await written.drop();
});

const check = (...args: string[]) => runTradewind(folder, ['ledger', 'check', ...args]);

test('books that hold with an order still in flight end with 3', async () => {
  const { code, out, err } = await check('--wait', '100ms');
  expect({ code, err }).toEqual({ code: 3, err: '' });
  const [lines, conclusion] = out.split('\n\n');
  expect(lines?.split('\n').every((line) => line.startsWith('✓ '))).toBe(true);
  expect(conclusion).toContain('in flight');
  expect(await check('--allow-in-flight')).toMatchObject({ code: 0, out: expect.stringContaining('in flight') });
});

test('a broken book ends with 1 and is named, in words and as JSON', async () => {
  await execute(written.databases.provider, `update entries set charges = 2 where order_id = 'o-sold'`);
  try {
    expect(await check('--wait', '60s')).toMatchObject({
      code: 1,
      err: '',
      out: expect.stringMatching(/^✗ provider-book-agrees .*o-sold: was charged 2 times/m),
    });
    const { code, out } = await check('--json', '--allow-in-flight');
    expect(code).toBe(1);
    expect((JSON.parse(out) as CheckResult).invariants.filter((each) => !each.holds)).toMatchObject([
      {
        name: 'provider-book-agrees',
        breaches: { count: 1, first: [{ subject: 'o-sold', detail: 'was charged 2 times' }] },
      },
    ]);
  } finally {
    await written.restore('provider');
  }
});

test('a breach that is acknowledged ends no check with 1, continued or not, until it changes or that is withdrawn', async () => {
  const ledger = (...args: string[]) => runTradewind(folder, ['ledger', ...args]);
  const goOn = () => check('--allow-in-flight', '--state', path.join(folder, 'ledger.state'));
  const charge = (times: number) =>
    execute(written.databases.provider, `update entries set charges = ${times} where order_id = 'o-sold'`);
  const acknowledge = (...args: string[]) => ledger('acknowledge', ...args, '--reason', 'paid back', '--by', 'olga');
  await charge(2);
  try {
    expect(await goOn()).toMatchObject({ code: 1, out: expect.stringContaining('Everything was read') });
    for (const [args, why] of [
      [[], 'say which breaches'],
      [['no-such', '--all'], 'has no invariant "no-such"'],
      [['provider-book-agrees', 'o-late'], '"o-late" has no open breach'],
    ] as const)
      expect(await acknowledge(...args)).toMatchObject({ code: 2, err: expect.stringContaining(why) });
    expect(await acknowledge('provider-book-agrees', 'o-sold')).toMatchObject({ code: 0 });
    expect(await goOn()).toMatchObject({
      code: 0,
      out: expect.stringMatching(/Acknowledged: 1 breach.*\nContinued from/),
    });
    await charge(3);
    expect(await goOn()).toMatchObject({ code: 1, out: expect.stringContaining('was charged 3 times') });
    await charge(2);
    expect(await ledger('withdraw', '1', '--reason', 'it was not', '--by', 'otto')).toMatchObject({ code: 0 });
    expect((await ledger('acknowledgements')).out).toMatch(/by olga: paid back\n[^]*o-sold\n.* by otto: it was not$/);
    expect(await check()).toMatchObject({ code: 1 });
  } finally {
    await written.restore('provider');
  }
  expect(await goOn()).toMatchObject({ code: 0 });
}, 120_000);

test('books that hold with nothing in flight end with 0', async () => {
  for (const name of ['orders', 'customers'] as const)
    await execute(
      written.databases[name],
      `delete from events where ${selectAttribute('correlationid')} = 'o-flying'; delete from answers where key = 'o-flying'`,
    );
  await execute(written.databases.brokers, `delete from log.records where message like '%o-flying%'`);
  await execute(written.databases.order_history, `delete from views.rows where key like '%o-flying%'`);
  expect(await check()).toMatchObject({ code: 0, out: expect.stringMatching(/The ledger holds\.$/) });
});

test('a store that does not answer is one line, exit 2', async () => {
  const broken = mkdtempSync(path.join(tmpdir(), 'tradewind-cli-'));
  const databases = { ...written.databases, brokers: 'postgres://nobody@127.0.0.1:1/nowhere' };
  writeFileSync(
    path.join(broken, 'platform.json'),
    JSON.stringify({ topology: 'embedded', pid: process.pid, gateway: '', databases }),
  );
  const { code, out, err } = await check('--data', broken);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err.split('\n')).toHaveLength(1);
  rmSync(broken, { recursive: true });
});
