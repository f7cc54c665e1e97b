import { expect, test } from '@jest/globals';
import { wrapForeign } from '@tradewind/log/foreign.ts';
import { distinguish, reconcile, type Observed, type SourcePosition } from './progress.ts';

const READ: SourcePosition = { next: 10, latestAt: 500, topicId: 'a' };

function after(change: Partial<Observed>, position = READ) {
  const observed: Observed = { partition: 0, first: 0, next: 20, topicId: 'a', last: 'same', ...change };
  return reconcile({ position, history: { begin: 3 } }, observed, 1_000);
}

test.each<[string, Partial<Observed>, number, string | undefined]>([
  ['compaction', { last: 'absent' }, 10, undefined],
  ['the deletion of records that were read', { last: 'absent', first: 10 }, 10, undefined],
  ['the deletion of records that were fetched', { last: 'absent', first: 15, fetchedFrom: 10 }, 10, undefined],
  ['a move that keeps offsets', { topicId: 'b' }, 10, undefined],
  ['the deletion of unread records', { last: 'absent', first: 15 }, 15, 'offsets 10 to 14'],
  ['a truncation', { last: 'absent', next: 8 }, 3, 'lost its last records'],
  ['a truncation that has grown again', { last: 'other' }, 3, 'lost its last records'],
  ['a new topic', { last: 'absent', topicId: 'b' }, 0, 'created anew'],
  ['a new topic on brokers without ids', { last: 'other', topicId: undefined }, 0, 'created anew'],
])('after %s, a source reads on where it misses nothing', (_, change, next, gap) => {
  const { position, history } = after(change);
  expect([position.next, history.gap?.text]).toEqual([next, gap && expect.stringContaining(gap)]);
});

test('a position of 0.6.0 stays, and learns the id of its topic', () => {
  expect(after({ last: 'absent' }, { next: 10 })).toEqual({
    position: { next: 10, topicId: 'a' },
    history: { begin: 3 },
  });
});

test('only a record that may stand at a reused offset gets another id', () => {
  const idOf = (at: number, change: Partial<Observed>) => {
    const message = wrapForeign('scans/0@5', { key: null, value: Buffer.from('x'), headers: [], at });
    return distinguish({ topic: 'scans', partition: 0, offset: 5, at, ...message }, after(change).history).envelope.id;
  };
  expect([idOf(501, {}), idOf(500, { last: 'other' })]).toEqual(['scans/0@5', 'scans/0@5']);
  expect(idOf(501, { last: 'other' })).toMatch(/^scans\/0@5#\w{12}$/);
  expect(idOf(500, { last: 'other', topicId: 'b' })).toMatch(/^scans\/0@5#\w{12}$/);
});
