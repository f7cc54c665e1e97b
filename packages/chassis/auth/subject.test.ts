import { expect, test } from '@jest/globals';
import { id } from '@tradewind/messages/id.ts';
import * as fc from 'fast-check';
import { subjectToId } from './subject.ts';

test.each([
  ['c-0001', 'c-0001'],
  ['ada.smith', 'ada.smith'],
  ['auth0|5f7c', '_.auth0.7C5f7c'],
  ['ada@example.org', '_.ada.40example.2Eorg'],
  ['José', '_.Jos.C3.A9'],
  [
    'https://id.example.org/users/5f7c1a2b-3c4d-4e5f-8a9b-0c1d2e3f4a5b',
    '-.1gSlrDz5jEtDqFFcrNpEOtG6V9c2Hfkw-R4PW_Y5-HI',
  ],
])('the subject %s has the id %s', (subject, expected) => {
  expect(subjectToId(subject)).toBe(expected);
});

test('two subjects never have one id, not even where one is written like the id of the other', async () => {
  const subject = fc.oneof(
    fc.string({ unit: 'grapheme', minLength: 1 }),
    fc.string({ unit: fc.constantFrom('_', '.', '-', '4', '0', '@', 'a'), minLength: 1, maxLength: 70 }),
  );
  await fc.assert(
    fc.property(subject, subject, (one, other) => {
      const ids = [one, other, subjectToId(one)].map(subjectToId);
      expect(ids.every((each) => id.safeParse(each).success)).toBe(true);
      expect(ids[0] === ids[1]).toBe(one === other);
      expect(ids[2] === ids[0]).toBe(subjectToId(one) === one);
    }),
  );
});
