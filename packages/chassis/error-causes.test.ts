import { expect, test } from '@jest/globals';
import { declarationOf, errorWithCauses, withDeclaration } from './error-causes.ts';
import { withoutTexts } from './private-texts.ts';

const coded = (message: string, code: string) => Object.assign(new Error(message), { code });
const failed = (cause: unknown) => new TypeError('fetch failed', { cause });

test.each([
  [failed(coded('read ECONNRESET', 'ECONNRESET')), 'fetch failed: read ECONNRESET'],
  [failed(coded('other side closed', 'UND_ERR_SOCKET')), 'fetch failed: other side closed (UND_ERR_SOCKET)'],
  [failed(new AggregateError([new Error('connect ECONNREFUSED ::1:80')])), 'fetch failed: connect ECONNREFUSED ::1:80'],
  [new Error('no charge', { cause: failed('busy') }), 'no charge: fetch failed: busy'],
  [new Error('no charge: fetch failed', { cause: failed(undefined) }), 'no charge: fetch failed'],
  [new Error('no answer', { cause: new Error('the step charge is declared here') }), 'no answer'],
  [failed(new Error('no way to https://ada:secret@bank.test')), 'fetch failed: no way to https://[hidden]@bank.test'],
  [new Error('no way to https://ada:secret@bank.test'), 'no way to https://[hidden]@bank.test'],
  [failed(new Error('GET /pay?api_key=sk_1&page=2')), 'fetch failed: GET /pay?api_key=[hidden]&page=2'],
  [
    failed(new Error('GET /a?v=1&X-Amz-Signature=f0 failed')),
    'fetch failed: GET /a?v=1&X-Amz-Signature=[hidden] failed',
  ],
  [new Error('no login with host=db password=hunter2'), 'no login with host=db password=[hidden]'],
])('%s is told with its causes, as "%s"', (error, text) => {
  expect(errorWithCauses(error)).toBe(text);
});

test('an error that is its own cause is told once', () => {
  const error = new Error('round');
  error.cause = error;
  expect(errorWithCauses(error)).toBe('round');
});

test('the redacted copy of an error keeps its causes and its declaration, and that of a timeout its name', () => {
  const declaredAt = new Error('the worker is declared here');
  const timeout = new DOMException('no answer for Grace Hopper', 'TimeoutError');
  const copy = withoutTexts(withDeclaration(failed(timeout), declaredAt), { name: 'Grace Hopper' }) as Error;
  expect([errorWithCauses(copy), (copy.cause as Error).name]).toEqual([
    'fetch failed: no answer for [hidden]',
    'TimeoutError',
  ]);
  expect(declarationOf(copy)).toBe(declaredAt);
});
