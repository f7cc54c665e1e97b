import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { readRecords, type CsvRecord, type Dialect } from './csv-records.ts';

async function recordsOf(text: string, dialect: Dialect, chunkSize = text.length * 4): Promise<CsvRecord[]> {
  const bytes = Buffer.from(text);
  async function* chunks(): AsyncGenerator<Buffer> {
    for (let at = 0; at < bytes.length; at += chunkSize) yield bytes.subarray(at, at + chunkSize);
  }
  const records: CsvRecord[] = [];
  for await (const record of readRecords(chunks(), dialect)) records.push(record);
  return records;
}

test('whatever fields hold, they are read as written, with their line, however the text is cut', async () => {
  const field = fc.string({ unit: fc.constantFrom('a', 'é', '"', ',', ';', '\t', '\n', '\r\n', ' '), maxLength: 6 });
  const table = fc.array(fc.array(field, { minLength: 2, maxLength: 2 }), { minLength: 1, maxLength: 8 });
  const separator = fc.constantFrom(',', ';', '\t', '|');
  const lineEnd = fc.constantFrom('\n', '\r\n');
  await fc.assert(
    fc.property(table, separator, lineEnd, fc.integer({ min: 1, max: 40 }), async (rows, separator, end, size) => {
      const written = rows.map((row) => row.map((each) => `"${each.replaceAll('"', '""')}"`).join(separator) + end);
      const read = await recordsOf(written.join(''), { separator, width: 2 }, size);
      expect(read.map(({ fields }) => fields)).toEqual(rows);
      const lines = written.map((_, at) => written.slice(0, at).join('').split('\n').length);
      expect(read.map(({ line }) => line)).toEqual(lines);
      expect(read.at(-1)?.bytes).toBe(Buffer.byteLength(written.join('')));
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('a quote within a field is text; one that opens a field and does not close it spoils its own line', async () => {
  const read = await recordsOf('a,b\n1,24" screen\n2,"24 screen\n3,c\n\n"4","d"\n5,"e\n', { separator: ',', width: 2 });
  expect(read.map(({ line, fields, error }) => [line, error === undefined ? fields : 'spoilt'])).toEqual([
    [1, ['a', 'b']],
    [2, ['1', '24" screen']],
    [3, 'spoilt'],
    [4, ['3', 'c']],
    [6, ['4', 'd']],
    [7, 'spoilt'],
  ]);
});

test('a text that goes on without a line end is no CSV', async () => {
  await expect(recordsOf('x'.repeat(2 ** 20 + 2), { separator: ',' }, 2 ** 19)).rejects.toThrow('line 1 does not end');
});
