import { expect, test } from '@jest/globals';
import { view } from '@tradewind/core/views/view.ts';
import { encode } from '@tradewind/messages/codec.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { explainRow } from './interleavings.ts';
import { findMissedEvent } from './missed-events.ts';

const order = z.object({ orderId: z.string() });
const shop = contract('shop', { events: { Placed: order, Paid: order } });
const { fold } = view('status', {
  from: [shop],
  row: z.object({ isPaid: z.boolean() }),
  key: 'orderId',
  on: { Placed: () => ({ isPaid: false }), Paid: (row) => row && { isPaid: true } },
});

function laneWith(type: 'Placed' | 'Paid', now: number) {
  const attributes = { id: type, source: '/shop', partitionkey: type, correlationid: type, causationid: type, now };
  return [{ ...encode(shop[type].definition, { orderId: 'o1' }, attributes), subject: type, streamversion: 1 }];
}

test.each([
  ['lacks a payment that followed its order', 2_000, false, 'Paid'],
  ['has that payment', 2_000, true, undefined],
  ['lacks a payment that preceded its order', 0, false, undefined],
])('a row that %s', (...[, paidAt, isPaid, missed]) => {
  const lanes = [laneWith('Paid', paidAt), laneWith('Placed', 1_000)];
  expect(findMissedEvent(fold, lanes, JSON.stringify({ isPaid }))?.missed.id).toBe(missed);
});

test('a row with too many events for a search may have those that a view has kept for its maker', () => {
  const partition = [...Array.from({ length: 100 }, () => laneWith('Paid', 500)).flat(), ...laneWith('Placed', 1_000)];
  expect(explainRow(fold, [partition], JSON.stringify({ isPaid: true }))).toBe('possible');
});
