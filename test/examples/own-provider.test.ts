import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import type { OpenContext, Port } from '@tradewind/core/parts/part.ts';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { eur, ShopTestBed, toLines } from '../harness/shop-test-bed.ts';

const folder = path.join(import.meta.dirname, '../../examples/own-provider');
const system = await loadSystem(path.join(folder, 'system.ts'));
const settings = {
  PAY_URL: 'https://pay.example',
  PAY_SECRET: 's',
  MAIL_URL: 'https://mail.example',
};

interface Charge {
  id: string;
  state: string;
  refunds: Record<string, unknown>;
}

let shop: ShopTestBed;
let charges: Map<string, Charge>;
let mails: Map<string, unknown>;
/** How many of the next mails are refused. */
let mailFailures: number;

/**
 * Fakes the two external services, for payment and mail. A new charge takes the request's `paymentMethod` as its state,
 * so a test can choose that.
 */
function answer(url: URL, { method, headers, body }: RequestInit): [status: number, body?: unknown] {
  const sent = JSON.parse(String(body)) as { paymentMethod: string; amount: unknown };
  if (url.host === 'mail.example') return receiveMail(Object(headers)['idempotency-key'], sent);
  const [, , key = '', action, refundKey = ''] = url.pathname.split('/');
  if (method === 'PUT' && !charges.has(key))
    charges.set(key, { ...sent, id: `ch-${key}`, state: sent.paymentMethod, refunds: {} });
  const charge = charges.get(key);
  if (!charge) return [404];
  if (action === 'void') charge.state = ['paid', 'refunded'].includes(charge.state) ? 'refunded' : 'voided';
  if (action !== 'refunds') return [200, charge];
  charge.refunds[refundKey] = sent.amount;
  return [200, { id: `re-${refundKey}` }];
}

function receiveMail(key: string, mail: unknown): [status: number] {
  if ((mailFailures -= 1) >= 0) return [500];
  mails.set(key, mail);
  return [200];
}

beforeEach(async () => {
  [charges, mails, mailFailures] = [new Map(), new Map(), 0];
  jest.spyOn(globalThis, 'fetch').mockImplementation(async (url, init = {}) => {
    const [status, body] = answer(new URL(String(url)), init);
    return { status, ok: status === 200, json: async () => body } as Response;
  });
  const own = system.services.flatMap(({ ports }) => ports).filter(({ name }) => ['provider', 'sender'].includes(name));
  const context: Pick<OpenContext, 'use'> = { use: <Value>() => settings as Value };
  const opened = own.map((port): [Port, unknown] => [port, port.open(context as OpenContext)]);
  shop = await new ShopTestBed(system).open(settings, opened);
  await shop.fill();
});
afterEach(async () => {
  await shop.stop();
  jest.restoreAllMocks();
});

const statusOf = async (orderId: string) => (await shop.call(`GET /orders/${orderId}`)).body.status as string;
const callBack = (body: string) => shop.call('POST /payments/provider-callbacks', body, { as: '' });

test('the page shows the files of the example', () => {
  const page = readFileSync(path.join(folder, '../../services/shop/docs/own-provider.md'), 'utf8');
  for (const name of ['system.ts', 'commands.ts', 'payments.ts', 'notifications.ts'])
    expect(page).toContain(`// ${name}\n${readFileSync(path.join(folder, name), 'utf8')}`);
});

test('the provider charges, declines and refunds, and each mail goes out although its service fails at first', async () => {
  mailFailures = 2;
  await Promise.all([shop.place('o1', { tea: 2 }, 'paid'), shop.place('o2', { tea: 1 }, 'failed')]);
  await shop.settle();
  await shop.call('POST /orders/o1/refunds', { lines: toLines({ tea: 1 }) });
  expect(await shop.settle()).toEqual({});
  expect([await statusOf('o1'), await statusOf('o2')]).toEqual(['confirmed', 'cancelled']);
  expect(charges.get('payment-o1')?.refunds).toEqual({ 'refund-o1~1': eur(250) });
  await shop.clock.until(() => mails.size === 3);
  expect(mails.get('o1:order-refunded~1')).toMatchObject({
    to: 'ada',
    text: 'We have refunded EUR 2.50 of your order o1.',
  });
});

test('a callback comes through the gateway without a token, and counts only if the provider confirms it', async () => {
  await shop.place('o1', { tea: 2 }, 'pending');
  await shop.clock.until(() => charges.has('payment-o1'));
  for (const body of ['key=payment-o1&state=paid', 'key=payment-o9', 'key=..', ''])
    expect(await callBack(body)).toMatchObject({ status: 200, body: { outcome: 'ignored' } });
  expect(shop.happened('payments')).toEqual([]);

  Object.assign(charges.get('payment-o1') ?? {}, { state: 'paid' });
  await Promise.all([callBack('key=payment-o1'), callBack('key=payment-o1')]);
  expect(await shop.settle()).toEqual({});
  expect(shop.stored('payments').filter(({ subject }) => subject === 'payment-o1')).toMatchObject([
    { type: 'tradewind.payment.taken.v1', authid: 'payment-provider' },
  ]);
  expect(await statusOf('o1')).toBe('confirmed');
});

test('a charge that stays pending keeps its order waiting, and is voided when that is cancelled', async () => {
  await shop.place('o1', { tea: 2 }, 'pending');
  await shop.clock.sleep(60_000);
  expect(charges.get('payment-o1')?.state).toBe('pending');
  await shop.call('POST /orders/o1/cancel', {});
  expect(await shop.settle()).toEqual({});
  expect([await statusOf('o1'), charges.get('payment-o1')?.state]).toEqual(['cancelled', 'voided']);
});

test('the system starts without a warning', () => {
  expect(system.warnings ?? []).toEqual([]);
});
