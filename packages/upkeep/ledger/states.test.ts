import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { States } from './states.ts';
import { createSpillFile } from './system/spill-file.ts';

const key = fc.oneof(
  fc.constantFrom('', '1', '01', '__proto__', 'a\0b', 'a\0c', '\ud800', '\ud801'),
  fc.string({ unit: 'binary', maxLength: 2 }),
);
const writes = fc.array(fc.tuple(fc.nat(1), key, fc.constantFrom<unknown>(0, false, null, '', 'x', [1], { a: 1 })), {
  maxLength: 60,
  size: 'max',
});

test('tables that spill behave as maps do, and together stay within their limit', async () => {
  const property = fc.property(fc.integer({ min: 1, max: 8 }), writes, (maxStates, all) => {
    const spill = createSpillFile();
    const states = new States({ maxStates, spill });
    const pairs = [0, 1].map(() => ({ table: states.table(), map: new Map<string, unknown>() }));
    for (const [index, name, state] of all) {
      const { table, map } = pairs[index]!;
      expect(table.get(name)).toEqual(map.get(name));
      table.set(name, state);
      map.set(name, state);
    }
    for (const { table, map } of pairs) expect([...table.entries()]).toEqual([...map]);
    expect(states.peak).toBeLessThanOrEqual(maxStates);
    spill.close();
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});

test('a table is listed whole, over several pages, while another one makes it spill', () => {
  const spill = createSpillFile();
  const states = new States({ maxStates: 1_500, spill });
  const [first, second, third] = [states.table<number>(), states.table<number>(), states.table<number>()];
  for (let index = 0; index < 1_200; index += 1) first.set(`k${index}`, index);
  for (const [name, value] of first.entries()) second.set(name, value);
  for (const [name, value] of first.entries()) third.set(name, value);
  expect([...third.entries()].map(([, value]) => value)).toEqual(Array.from({ length: 1_200 }, (_, index) => index));
  expect([...second.entries()]).toHaveLength(1_200);
  spill.close();
});

test('fewer large states than small ones stay in memory', () => {
  const peaks = [10, 1_000].map((size) => {
    const spill = createSpillFile();
    const states = new States({ maxBytes: 100_000, spill });
    const table = states.table<string>();
    for (let index = 0; index < 3_000; index += 1) table.set(`k${index}`, 'x'.repeat(size));
    spill.close();
    return states.peak;
  });
  expect(peaks[0]).toBeGreaterThan(1_000);
  expect(peaks[1]).toBeLessThan(120);
});
