import { expect, test } from '@jest/globals';
import { createRecordsBatch } from '@platformatic/kafka';
import { decodeRecordBatches } from './record-batch.ts';

const PACKED = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

/** Encodes a record batch as a publisher would, with the first offset that a broker would give it. */
function batch(first: number, values: string[], compression: (typeof PACKED)[number] = 'none'): Buffer {
  const messages = values.map((value) => ({
    topic: 't',
    key: Buffer.from('key'),
    value: Buffer.from(value),
    timestamp: 1_000n,
  }));
  const data = Buffer.from(createRecordsBatch(messages, { compression }).buffer);
  data.writeBigInt64BE(BigInt(first));
  return data;
}

test.each(PACKED)('records that were packed by %s come back with their offsets and times', (compression) => {
  const { records, next } = decodeRecordBatches(batch(7, ['a', 'b'.repeat(10_000)], compression));
  expect(records.map(({ offset, at, value }) => [offset, at, String(value).length])).toEqual([
    [7, 1_000, 1],
    [8, 1_000, 10_000],
  ]);
  expect(next).toBe(9);
});

test('a batch that was damaged on the disk is one unreadable record, and those around it are read', () => {
  const damaged = batch(2, ['c', 'd', 'e'], 'gzip');
  damaged.writeUInt8(damaged.readUInt8(damaged.length - 5) ^ 1, damaged.length - 5);
  const { records, next } = decodeRecordBatches(Buffer.concat([batch(0, ['a', 'b']), damaged, batch(5, ['f'])]));
  expect(records.map(({ offset, value, fault }) => [offset, value && String(value), fault])).toEqual([
    [0, 'a', undefined],
    [1, 'b', undefined],
    [4, null, 'its checksum is wrong'],
    [5, 'f', undefined],
  ]);
  expect(next).toBe(6);
});

test('a batch that is cut off is left for the next fetch', () => {
  const data = Buffer.concat([batch(0, ['a']), batch(1, ['b'])]);
  expect(decodeRecordBatches(data.subarray(0, -1))).toMatchObject({ records: [{ offset: 0 }], next: 1 });
  expect(decodeRecordBatches(batch(1, ['b']).subarray(0, 30))).toEqual({ records: [], next: undefined });
});
