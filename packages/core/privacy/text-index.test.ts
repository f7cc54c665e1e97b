import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { TextIndex } from './text-index.ts';

const unit = fc.constantFrom('a', 'A', 'b', 'İ', '😀');

test('the index finds the same values as a search for each of them', async () => {
  await fc.assert(
    fc.property(
      fc.uniqueArray(fc.string({ unit, minLength: 3, maxLength: 6 }), { maxLength: 40, size: 'max' }),
      fc.string({ unit, maxLength: 60, size: 'max' }),
      (values, text) => {
        const quoted = values.filter((value) => text.toLowerCase().includes(value.toLowerCase()));
        expect(new TextIndex(values).findIn(text).sort()).toEqual(quoted.sort());
      },
    ),
    { seed: 1 },
  );
});
