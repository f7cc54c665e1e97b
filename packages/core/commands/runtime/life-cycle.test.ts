import { expect, test } from '@jest/globals';
import { afterBeginning, afterConflict, afterExecuting, afterReading, assumeNew, RECEIVED } from './life-cycle.ts';
import { NO_RECEIPT } from './receipt-store.ts';
import type { Receipt } from './receipt.ts';

const charge = { type: 'tradewind.bank.charge.v1', data: {} };
const undo = { id: 'undo', unless: [] };
const execution = { events: [] as never[], levels: [] };

function reading(receipt: Receipt, more = {}) {
  return { stored: { revision: 1, receipt }, isInInbox: false, mayBeRunning: false, whyMoved: undefined, ...more };
}

function conflictAfter(receipt: Receipt, actsOutside: boolean) {
  const begun = afterBeginning(assumeNew(NO_RECEIPT), { revision: 1, receipt });
  return afterConflict(afterExecuting(begun, execution, actsOutside));
}

test.each<[string, Receipt, object]>([
  ['no answer', {}, { name: 'due' }],
  ['a call that has not ended', { begun: charge }, { name: 'due' }],
  ['an answer', { answer: { outcome: 'accepted' } }, { name: 'repeated', answer: { outcome: 'accepted' } }],
  ['only its undo', { undone: { undo: { outcome: 'done' } } }, { name: 'repeated', answer: { outcome: 'rejected' } }],
])('a command whose receipt has %s', (_, receipt, expected) => {
  expect(afterReading(RECEIVED, reading(receipt), undefined)).toMatchObject(expected);
});

test.each<[string, ReturnType<typeof reading>, object]>([
  ['has had its effect', reading({ answer: { outcome: 'accepted' } }), { name: 'due' }],
  ['never came', reading({}), { name: 'repeated', answer: { outcome: 'done' } }],
  ['may still run', reading({ begun: charge }, { mayBeRunning: true }), { name: 'blocked' }],
  ['has died in its call', reading({ begun: charge }), { name: 'blocked', unfinished: charge }],
  ['was done by another part', reading({}, { whyMoved: 'why' }), { name: 'rejected', detail: 'command-moved: why' }],
])('a compensation whose command %s', (_, found, expected) => {
  expect(afterReading(RECEIVED, found, undo)).toMatchObject(expected);
});

test('after a conflict, an aggregate decides again, and a worker is not called again', () => {
  const found = reading({ begun: charge });
  expect(afterReading(conflictAfter({}, false), found, undefined)).toMatchObject({ name: 'due', isRetry: true });
  expect(afterReading(conflictAfter({}, true), found, undefined)).toMatchObject({
    name: 'begun',
    result: { execution },
  });
});

test('the result of a call replaces a withdrawal, unless the call can be rolled back', () => {
  const withdrawn = reading({ answer: { outcome: 'rejected', detail: 'ended', withdrawn: true } });
  expect(afterReading(conflictAfter({}, true), withdrawn, undefined).name).toBe('begun');
  expect(afterReading(conflictAfter({ confined: true }, true), withdrawn, undefined).name).toBe('repeated');
});
