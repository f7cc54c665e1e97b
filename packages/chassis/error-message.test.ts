import { expect, test } from '@jest/globals';
import { errorMessage, errorStack } from './error-message.ts';

const circle: Record<string, unknown> = { amount: 5n };
circle['self'] = circle;

test.each([
  [new Error('no bell'), 'no bell'],
  [{ message: 'no bell', status: 502 }, 'no bell'],
  ['no bell', 'no bell'],
  [undefined, 'undefined'],
  [null, 'null'],
  [Symbol('bell'), 'Symbol(bell)'],
  [{ code: 'declined' }, '{"code":"declined"}'],
  [Object.create(null), '{}'],
  [new Response(), 'a Response'],
  [{ toJSON: () => undefined }, 'an object that cannot be shown'],
])('what was thrown is told in words: %#', (thrown, text) => {
  expect(errorMessage(thrown)).toBe(text);
  expect(errorStack(thrown)).toContain(text);
});

test('an object that JSON cannot hold is told too', () => {
  expect(errorMessage(circle)).toBe('{"amount":"5","self":"[repeated]"}');
});
