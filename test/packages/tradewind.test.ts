import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { InstallFolder, ROOT } from './install-folder.ts';

let elsewhere: InstallFolder;
beforeAll(() => {
  elsewhere = new InstallFolder();
  execFileSync('npm', ['pack', '--silent', '--pack-destination', elsewhere.folder], { cwd: ROOT });
  elsewhere.install(...elsewhere.tarballs('*'));
});
afterAll(() => elsewhere.remove());

test('the demo runs where the package was installed, and the ledger holds', () => {
  const report = elsewhere.run('npx', 'tradewind', 'demo', '--once', '--orders', '200', '--port', '0', '--json');
  const { verdict, outcomes } = JSON.parse(report) as {
    verdict: CheckResult;
    outcomes: { byKind: Record<string, number> };
  };
  expect(verdict).toMatchObject({ holds: true, inFlight: 0, orders: { placed: 200 } });
  expect(Object.values(outcomes.byKind).reduce((sum, n) => sum + n, 0)).toBe(200);
});
