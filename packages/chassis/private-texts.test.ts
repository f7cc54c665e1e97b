import { CodedError } from '@tradewind/messages/errors.ts';
import { expect, test } from '@jest/globals';
import { hideCredentials, hideTexts, withoutTexts } from './private-texts.ts';

test.each([
  ['connect postgres://orders:hunter2@db:5432/orders failed', 'connect postgres://[hidden]@db:5432/orders failed'],
  ['amqps://u:p@ss/w@rabbitmq/tradewind', 'amqps://[hidden]@rabbitmq/tradewind'],
  ['postgres://:hunter2@db/x', 'postgres://[hidden]@db/x'],
  ['the header was "Bearer abc.def-1=="', 'the header was "Bearer [hidden]"'],
  ['eyJhbGciOi.eyJzdWIi.c2ln is no token', '[hidden] is no token'],
  ['told ada@example.org of it', 'told [hidden] of it'],
  [`Unexpected token 'A', ..."name":Ada}" is not valid JSON`, `Unexpected token 'A', [hidden] is not valid JSON`],
  ['connect ECONNREFUSED 127.0.0.1:5432', 'connect ECONNREFUSED 127.0.0.1:5432'],
  ['https://example.org/a/b answers 500', 'https://example.org/a/b answers 500'],
])('%s', (text, shown) => {
  expect(hideCredentials(text)).toBe(shown);
});

test('texts of a message are hidden wherever they stand; ids, and parts of other words, are not', () => {
  const data = { orderId: 'o-1', name: 'Ann', note: ['ring "twice"'], address: { street: 'C. de Ángel 3 (left)' } };
  expect(hideTexts('o-1: Ann of C. de Ángel 3 (left) cannot', data)).toBe('o-1: [hidden] of [hidden] cannot');
  expect(hideTexts(`refused ${JSON.stringify(data)}`, data)).not.toMatch(/Ann|twice|Ángel/);
  expect(hideTexts('nothing of it', data)).toBe('nothing of it');
  expect(hideTexts('as it was', {})).toBe('as it was');
});

test('an error loses the texts, also in its stack and cause, and stays the error that it is', () => {
  const cause = new Error('row (Ada Lovelace) violates it');
  const error = new CodedError('event-invalid', { title: '', canRetry: false }, 'no Ada Lovelace', { cause });
  const shown = withoutTexts(error, { name: 'Ada Lovelace' }) as CodedError;
  expect(shown).toBeInstanceOf(CodedError);
  expect(shown).toMatchObject({ code: 'event-invalid', message: 'no [hidden]', canRetry: false });
  expect((shown.cause as Error).message).toBe('row ([hidden]) violates it');
  expect(`${shown.stack} ${(shown.cause as Error).stack}`).not.toContain('Lovelace');
  expect(shown.stack).toContain('private-texts.test.ts');
  expect(error.message).toBe('no Ada Lovelace');
});

test('a text that is too long for a regular expression is hidden, and hides no error that does not quote it', () => {
  const note = 'x'.repeat(90_000);
  expect(hideTexts('no room for Ada', { name: 'Ada', note })).toBe('no room for [hidden]');
  expect(hideTexts(`no room for ${note}`, { note })).toBe('[hidden]');
});

test('a long word is read to its end, and an error that is its own cause too', () => {
  const word = 'x'.repeat(300_000);
  expect(hideCredentials(word)).toBe(word);
  const error = new Error('no Ada Lovelace');
  error.cause = error;
  expect((withoutTexts(error, { name: 'Ada Lovelace' }) as Error).message).toBe('no [hidden]');
});
