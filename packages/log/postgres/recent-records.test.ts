import { expect, test } from '@jest/globals';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { RecentRecords } from './recent-records.ts';

function createCache() {
  const clock = { ms: 0, elapsed: () => clock.ms };
  const recent = new RecentRecords(clock);
  recent.watch(['rooms']);
  return {
    clock,
    add(key: string, offset: number, gap?: number) {
      recent.add('rooms', [{ partition: 0, offset, gap, at: 0, key, envelope: {} as Envelope, size: 1 }]);
    },
    read(from: number, limit = 10) {
      const found = recent.read({ topic: 'rooms', partition: 0, from, limit });
      return found && { keys: found.records.map(({ key }) => key).join(''), more: found.more };
    },
  };
}

test('a record that has overtaken a commit is read once that commit has filled the gap', () => {
  const { add, read } = createCache();
  add('a', 4);
  add('c', 6, 5);
  add('d', 7, 5);
  expect(read(4)).toEqual({ keys: 'a', more: true });
  expect(read(6)).toBeUndefined();

  add('b', 5);
  expect(read(4)).toEqual({ keys: 'abcd', more: false });
  expect(read(5, 2)).toEqual({ keys: 'bc', more: true });
});

test('a reader stops before an offset that is not kept, and is told of the later ones', () => {
  const { add, read } = createCache();
  add('c', 6);
  add('a', 4);
  expect(read(4)).toEqual({ keys: 'a', more: true });
  expect(read(5)).toBeUndefined();
  expect(read(6)).toEqual({ keys: 'c', more: false });
});

test('a record that the log has moved into a gap is never read at its first offset', () => {
  const { add, read } = createCache();
  // The commits with the offsets 5 and 6 fail, so the log moves this record to 5.
  add('a', 7, 5);
  add('b', 6);
  expect(read(6)).toEqual({ keys: 'b', more: true });
  expect(read(7)).toBeUndefined();

  add('c', 7);
  expect(read(7)).toBeUndefined();
});

test('a record is kept for a second', () => {
  const { add, read, clock } = createCache();
  add('a', 0);
  clock.ms = 1_000;
  expect(read(0)).toBeUndefined();
});
