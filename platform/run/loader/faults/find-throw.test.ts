import { expect, test } from '@jest/globals';
import { findThrow } from './find-throw.ts';

const BANK = `// It may throw 'declined' at times.
if (!card) throw 'declined';
if (over) throw \`over the limit of \${limit}\`;
if (busy) throw { status: 503 };
if (lost) return Promise.reject();
if (odd) throw { code: 7, message: 'odd card' };
try { call(); } catch (error) { throw error; }
if (wrong) throw new TypeError('declined');
if (!response.ok) throw await response.json();
if (late) throw {
  retryAfter: 3 };
if (later) reject({ retryAfter: 9 });
`;

test.each([
  ['declined', 2],
  ['over the limit of 9', 3],
  ['{"status":503}', 4],
  ['undefined', 5],
  ['odd card', 6],
])('%s was thrown at line %d', (shown, line) => {
  expect(findThrow(shown, [['bank.ts', BANK]]).certain).toBe(`bank.ts:${line}`);
});

test.each([
  ['{"error":"no"}', ['bank.ts:9']],
  ['{"retryAfter":3}', ['bank.ts:10', 'bank.ts:12']],
])('no place is claimed for %s, which no literal or several fit', (shown, possible) => {
  expect(findThrow(shown, [['bank.ts', BANK]])).toEqual({ possible });
});
