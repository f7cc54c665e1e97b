import { expect, test } from '@jest/globals';
import { ask, contract, z } from 'tradewind';
import { describePart } from './describe-part.ts';

test('a part is named by its kind and name, and a question by its contract', () => {
  const shows = contract('shows', { questions: { Price: { question: z.object({}), answer: z.int() } } });
  expect(describePart(ask(shows.Price))).toBe('the question shows.Price');
  expect(describePart({ kind: 'view', name: 'notes' })).toBe('the view notes');
});
