import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { RunningPlatform } from '../../test/harness/running-platform.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'totals-'));
let shop: RunningPlatform;

beforeAll(async () => {
  shop = await RunningPlatform.start();
}, 120_000);
afterAll(async () => {
  await shop.stop();
  rmSync(folder, { recursive: true });
});

function run(script: string, args: string[], env = {}) {
  return promisify(execFile)(process.execPath, [path.join(import.meta.dirname, script), ...args], { env, cwd: folder });
}

test('the script has 30 lines at most', () => {
  const text = readFileSync(path.join(import.meta.dirname, 'totals-over-http.ts'), 'utf8');
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(30);
});

test("the totals over HTTP are the ledger's, and the comparison tells when they are not", async () => {
  const { customerId, productIds } = await shop.createShop({ stock: 180 });
  const lines = [{ productId: productIds[0]!, quantity: 1 }];
  await Promise.all(Array.from({ length: 200 }, () => shop.placeOrder({ customerId, lines })));
  const ledger = await shop.checkLedger();
  const TOKEN = await shop.platform.token({ listener: 'totals' });
  const { stdout } = await run('totals-over-http.ts', [shop.platform.origin], { TOKEN });
  expect(ledger).toMatchObject({ holds: true, inFlight: 0, sales: { EUR: 180_000 } });

  writeFileSync(path.join(folder, 'ledger.json'), JSON.stringify(ledger));
  writeFileSync(path.join(folder, 'totals.json'), stdout);
  writeFileSync(path.join(folder, 'wrong.json'), stdout.replace('180000', '179000'));
  expect((await run('compare.ts', ['ledger.json', 'totals.json'])).stdout).toContain('ok      cancelled 20');
  await expect(run('compare.ts', ['ledger.json', 'wrong.json'])).rejects.toMatchObject({
    code: 1,
    stdout: expect.stringContaining('DIFFERS EUR 179000, the ledger has 180000'),
  });
}, 120_000);
