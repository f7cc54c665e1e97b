import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { contract, id, personal, projection, tables, z } from 'tradewind';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { ViewTestBed } from '../../views/conformance/test-bed.ts';
import { TablesBed } from '../conformance/tables-bed.ts';
import { Effects } from './effects.ts';
import { foldEvents } from './fold.ts';

const order = z.object({ orderId: id, currency: z.string() });
const shop = contract('shop', {
  events: {
    Placed: order,
    Paid: order.extend({ payer: personal(z.string(), { subject: 'orderId' }) }),
    Named: order.extend({ name: z.string() }),
    Dropped: order,
    Seen: order,
  },
});
const MIGRATIONS = {
  first: `
    create table orders (id text primary key, paid int not null default 0, name text) partition by hash (id);
    create table even partition of orders for values with (modulus 2, remainder 0);
    create table odd partition of orders for values with (modulus 2, remainder 1)`,
};
let payments = 0;
const board = projection('board', {
  from: [shop],
  into: tables({ migrations: MIGRATIONS }),
  fills: ['orders'],
  on: {
    Placed: (db, { orderId }) => db.query('insert into orders values ($1) on conflict do nothing', [orderId]),
    Paid(db, { orderId }) {
      payments += 1;
      return db.query('update orders set paid = paid + 1 where id = $1', [orderId]);
    },
    Named: (db, { orderId, name }) =>
      db.query('update orders set name = $2 where id = $1 and name is distinct from $2', [orderId, name]),
    Dropped: (db, { orderId }) => db.query('delete from orders where id = $1', [orderId]),
    Seen: async () => undefined,
  },
});

let bed: TablesBed;
beforeAll(async () => {
  bed = await TablesBed.open();
  await bed.start({ migrations: MIGRATIONS }, { tenants: undefined });
});
afterAll(() => bed.close());

const writer = new ViewTestBed(new VirtualClock());
type Written = { topic: string; envelope: Envelope };

/** Writes an event of a stream, at a time in seconds. */
function at(seconds: number, stream: string, type: keyof typeof shop.events, more = {}): Written {
  const data = { orderId: 'o1', currency: 'EUR', ...(type === 'Paid' && { payer: 'Ada Lovelace' }), name: '', ...more };
  return writer.write(stream, shop[type], data as never, { time: new Date(1_000 * seconds).toISOString() });
}

/** Empties the tables, and folds each batch in one commit. */
async function fold(batches: Written[][]) {
  const { store } = bed;
  await store.transact('write', async (transaction) => {
    await store.contentsIn(transaction).empty(['orders']);
    await store.progressOf('board', transaction).reset();
  });
  const folding = { projection: board, effects: new Effects(board, undefined), store };
  for (const batch of batches) await store.transact('write', (transaction) => foldEvents(folding, transaction, batch));
  const kept = await bed.sql('select event::text from projections.kept');
  expect(JSON.stringify(kept)).not.toContain('Lovelace');
  return { rows: await bed.ask(undefined, 'select * from orders order by id'), kept: kept.length };
}

const row = (more: object = {}) => ({ id: 'o1', paid: 0, name: null, ...more });
// prettier-ignore
const CASES: [string, Written[], object[], number][] = [
  ['counts once an older event has inserted its row', [at(20, 'bill', 'Paid'), at(10, 'cart', 'Placed')], [row({ paid: 1 })], 0],
  ['counts once', [at(20, 'bill', 'Paid'), at(10, 'cart', 'Placed'), at(11, 'cart', 'Placed', { orderId: 'o2' })], [row({ paid: 1 }), row({ id: 'o2' })], 0],
  ['stays out of a row that is inserted later', [at(10, 'bill', 'Paid'), at(20, 'cart', 'Placed')], [row()], 1],
  ['deletes its row', [at(20, 'bill', 'Dropped'), at(10, 'cart', 'Placed')], [], 0],
  ['comes before a later one of its stream', [at(20, 'bill', 'Named', { name: 'first' }), at(10, 'cart', 'Placed'), at(21, 'bill', 'Named', { name: 'last' })], [row({ name: 'last' })], 0],
  ['never undoes a later one of its stream', [at(20, 'bill', 'Dropped'), at(21, 'bill', 'Placed'), at(10, 'cart', 'Placed', { orderId: 'o2' })], [row(), row({ id: 'o2' })], 1],
  ['counts after its stream has written another row', [at(5, 'cart', 'Placed', { orderId: 'o2' }), at(20, 'bill', 'Paid'), at(21, 'bill', 'Paid', { orderId: 'o2' }), at(10, 'cart', 'Placed')], [row({ paid: 1 }), row({ id: 'o2', paid: 1 })], 0],
  ['spares a row that is inserted right after it', [at(20, 'bill', 'Dropped'), at(20.001, 'cart', 'Placed')], [row()], 1],
  ['spares a row that follows the one which it deletes', [at(20, 'bill', 'Dropped'), at(10, 'cart', 'Placed'), at(30, 'cart', 'Placed')], [row()], 0],
  ['is not kept if its handler sends no statement', [at(20, 'bill', 'Seen')], [], 0],
];

test.each(CASES)('an event that has found no row %s', async (_, events, rows, kept) => {
  expect(await fold([events])).toEqual({ rows, kept });
  expect(await fold(events.map((each) => [each]))).toEqual({ rows, kept });
});

test('a value that all events share leads to few retries, and the id still finds its event', async () => {
  const others = Array.from({ length: 30 }, (_, number) => [at(10, 'cart', 'Placed', { orderId: `other-${number}` })]);
  payments = 0;
  const { rows } = await fold([[at(20, 'bill', 'Paid')], ...others, [at(11, 'cart', 'Placed')]]);
  expect([rows[0], payments]).toEqual([row({ paid: 1 }), 10]);
});

test('a kept event is stored with its topic and its envelope, and nothing else of its record', async () => {
  const record = { ...at(10, 'bill', 'Paid'), at: 10_500, offset: 7 };
  await fold([[record]]);
  const keys = await bed.sql('select json_object_keys(event) as key from projections.kept');
  expect(keys).toEqual([{ key: 'topic' }, { key: 'envelope' }]);
});

test('kept events go by their age', async () => {
  await fold([[at(10, 'bill', 'Paid'), at(20, 'bill', 'Paid')]]);
  const { kept } = bed.store.progressOf('board');
  await kept.dropBefore(15_000);
  expect([await kept.hasBefore(15_000), await kept.hasBefore(25_000)]).toEqual([false, true]);
});
