import { afterAll, afterEach, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { RunningPlatform } from '../../test/harness/running-platform.ts';
import { runTradewind as onFolder } from '../../test/harness/run-tradewind.ts';
import { openUnwritable, WRITE_ERROR } from '../../test/fixtures/unwritable.ts';

jest.setTimeout(120_000);

let running: RunningPlatform;
let customerId: string;
let productId: string;
beforeAll(async () => {
  running = await RunningPlatform.start();
});
afterAll(() => running.stop());

/** A proxy between the command line and the platform that forwards requests, but drops the responses to changes. */
let lossy: Server;
let announced: string;
const announcement = () => path.join(running.platform.folder, 'platform.json');
beforeEach(async () => {
  ({
    customerId,
    productIds: [productId = ''],
  } = await running.createShop());
  lossy = createServer((incoming, outgoing) => {
    const { method, headers, url } = incoming;
    incoming.pipe(
      request(`${running.platform.origin}${url}`, { method, headers }, (answer) => {
        if (method === 'GET') answer.pipe(outgoing.writeHead(answer.statusCode ?? 0, answer.headers));
        else incoming.destroy();
      }),
    );
  });
  await once(lossy.listen(0, '127.0.0.1'), 'listening');
  announced = readFileSync(announcement(), 'utf8');
  writeFileSync(
    announcement(),
    JSON.stringify({
      ...(JSON.parse(announced) as object),
      gateway: `http://127.0.0.1:${(lossy.address() as AddressInfo).port}`,
    }),
  );
});
afterEach(() => {
  writeFileSync(announcement(), announced);
  lossy.close();
});

const tradewind = (...args: string[]) => onFolder(running.platform.folder, args);
const place = () => ['orders', 'place', '--customer', customerId, '--line', productId];
async function placed(): Promise<string[]> {
  await running.checkLedger();
  const { out } = await tradewind('orders', 'list', '--customer', customerId, '--json');
  return (JSON.parse(out) as { orderId: string }[]).map(({ orderId }) => orderId);
}
const keyIn = (text: string) => /--key (\S+)/.exec(text)?.[1] ?? '';

test('an order whose answer is lost ends with 4 and its key, and asked for again by that key it is placed once', async () => {
  const { code, out, err } = await tradewind(...place());
  expect({ code, out, err }).toEqual({
    code: 4,
    out: '',
    err: expect.stringMatching(
      /may have been made anyway: run the same command with --key \S+ to learn the outcome; nothing is done twice while the key is kept \(24h by default\)$/,
    ),
  });
  writeFileSync(announcement(), announced);
  const again = await tradewind(...place(), '--key', keyIn(err), '--json');
  expect(again.code).toBe(0);
  expect(await placed()).toEqual([(JSON.parse(again.out) as { orderId: string }).orderId]);
});

test('Ctrl-C before the answer tells the key too', async () => {
  const stop = new AbortController();
  setTimeout(() => stop.abort(), 500);
  const { code, err } = await onFolder(running.platform.folder, place(), { interrupted: () => stop.signal });
  expect({ code, key: keyIn(err) }).toEqual({ code: 130, key: expect.stringMatching(/./) });
});

test('what refuses connections was asked for nothing: exit 2', async () => {
  lossy.close();
  lossy.closeAllConnections();
  expect(await tradewind(...place())).toMatchObject({ code: 2, err: expect.stringMatching(/does not answer/) });
});

test.each<[string, () => string[], number, RegExp]>([
  [
    'a list',
    () => ['orders', 'list', '--json'],
    2,
    new RegExp(`^tradewind: the output cannot be written: .*${WRITE_ERROR}`),
  ],
  [
    'a new order',
    place,
    4,
    new RegExp(`${WRITE_ERROR}.*; what was asked for before that is done: run the same command with --key \\S+`),
  ],
])('%s that cannot be written, as on a full disk, is no success', async (_, args, code, says) => {
  writeFileSync(announcement(), announced);
  const full = openUnwritable();
  const child = spawn(process.execPath, [path.join(import.meta.dirname, '../../services/shop/cli.ts'), ...args()], {
    env: { ...process.env, NODE_OPTIONS: '', DATA: running.platform.folder },
    stdio: ['ignore', full, 'pipe'],
  });
  closeSync(full);
  let err = '';
  child.stderr?.on('data', (chunk: Buffer) => {
    err += chunk.toString();
  });
  await once(child, 'close');
  expect({ code: child.exitCode, err }).toEqual({ code, err: expect.stringMatching(says) });
});
