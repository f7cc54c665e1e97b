import { expect, test } from '@jest/globals';
import { logErrors } from '@tradewind/log/port.ts';
import { noteImport } from '../loader/user-modules.ts';
import { createFaultLines } from './fault-lines.ts';

noteImport('/inn/desk.ts');

function thrownAt(line: number, message: string, error: Error = new Error(message)): Error {
  return Object.assign(error, { stack: `Error: ${message}\n    at evolve (file:///inn/desk.ts:${line}:3)` });
}

function open() {
  const lines: string[] = [];
  const time = { now: 0 };
  const tell = createFaultLines((line) => lines.push(line), { elapsed: () => time.now });
  const log = (message: string, fields: Record<string, unknown>) => tell({ service: 'desk', message, fields });
  return { lines, time, log };
}

test('an error is told with its place, and again only after a while', () => {
  const { lines, time, log } = open();
  const fail = (line: number, text: string) => log('a request failed unexpectedly', { err: thrownAt(line, text) });
  fail(7, 'no room a');
  fail(7, 'no room b');
  fail(9, 'no key');
  time.now = 30_000;
  fail(7, 'no room c');
  expect(lines).toEqual(
    ['7: no room a', '9: no key', '7: no room c'].map((end) => `desk: a request failed with 500: /inn/desk.ts:${end}`),
  );
});

test("an error of a helper names the helper's caller too", () => {
  const { lines, log } = open();
  const err = thrownAt(5, 'no template');
  err.stack += '\n    at file:///inn/desk.ts:5:9\n    at run (file:///inn/desk.ts:10:7)';
  log('a request failed unexpectedly', { err });
  expect(lines).toEqual(['desk: a request failed with 500: /inn/desk.ts:5: no template (called from /inn/desk.ts:10)']);
});

test("the place of a wrapped error is its cause's, and a parked record is told without the stack", () => {
  const { lines, log } = open();
  log('a record was not handled', { group: 'g', err: new Error('wrapped', { cause: thrownAt(7, 'no room') }) });
  log('a record is parked: its key waits for a person', { group: 'g', key: 'k', type: 't', reason: 'no\n  at x' });
  expect(lines).toEqual([
    'desk: g failed on an event: /inn/desk.ts:7: wrapped',
    'desk: t of k is parked, see GET /parked/g: no',
  ]);
});

test('outages, a failed start and the warnings of the platform are left to the log', () => {
  const { lines, log } = open();
  log('task not done', { err: thrownAt(7, 'down', logErrors.error('log-unavailable')) });
  log('did not start', { err: thrownAt(7, 'no key') });
  log('heartbeat failed', { err: new Error('connection lost') });
  expect(lines).toEqual([]);
});

test('a failed compensation is one line that steers no terminal', () => {
  const { lines, log } = open();
  log('', { code: 'compensation-failed', correlation_id: 'b1', step: 'hold', detail: 'no\n\u001b[2J\u009b' });
  expect(lines).toEqual([
    'desk: the compensation of hold failed for b1, and its saga waits to be resumed: no\\u000a\\u001b[2J\\u009b',
  ]);
});
