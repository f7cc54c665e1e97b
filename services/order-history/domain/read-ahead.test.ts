import { expect, test } from '@jest/globals';
import { OrderEvents } from '../conformance/order-events.ts';
import { fold } from './fold.ts';
import { trailAhead } from './read-ahead.ts';
import { decodeOrderEvents } from './recorded-event.ts';
import { timeline } from './timeline.ts';

const { published } = new OrderEvents().order('o1', 'c1', 'cancelled');
const own = decodeOrderEvents(published.map(({ envelope }) => envelope)).filter(({ kind }) => kind === 'order');

test.each([
  ['none', own.slice(0, 0)],
  ['the first', own.slice(0, 1)],
  ['the second', own.slice(1)],
  ['both', own],
])('an audit trail shows each event once if the read model has folded %s meanwhile', (_, folded) => {
  const trail = timeline(trailAhead(fold(folded, new Map()).audit, own), { orderId: 'o1', customerId: 'c1' });
  expect(trail.map(({ event }) => event)).toEqual(['OrderPlaced', 'OrderCancelled']);
});
