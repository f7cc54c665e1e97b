import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { addEntry, type History } from './journal/history.ts';
import { surveyRows, withhold } from './plan.ts';

const history: History = new Map();
addEntry(history, ['may', 'a', { state: 'done' }]);
addEntry(history, ['may', 'b', { state: 'sent', attempt: 0, at: 0 }]);
addEntry(history, ['may', 'c', { state: 'refused', attempt: 0 }]);

/** @param ids one letter for each row */
const survey = (ids: string, batch: string, options = {}) =>
  surveyRows(Readable.from([...ids].map((id, place) => ({ id, line: place + 2 }))), history, batch, options);

test('rows may be corrected, added or removed, but a row that may be an edit of a sent one needs a flag', async () => {
  expect((await survey('bxay', 'may')).missing).toEqual([]);
  expect((await survey('c', 'may')).missing).toHaveLength(2);
  await expect(survey('axc', 'may')).rejects.toThrow('lacks 1 row that the batch "may" has sent, and line 3 is new');
  expect((await survey('axc', 'may', { acceptChanges: true })).missing).toEqual([{ formerLine: null }]);
});

test('a file of another name that repeats a sent row must say which batch it is', async () => {
  await expect(survey('xa', 'june')).rejects.toThrow('line 3 was sent before, in the batch "may"; give --batch may');
  expect([await survey('xa', 'june', { batch: 'june' }), await survey('xc', 'june')]).toMatchObject([
    { missing: [] },
    { missing: [] },
  ]);
});

test('a row without an answer is withheld shortly before its key expires, unless the user insists', () => {
  const at = (now: number, options = {}) => withhold({ state: 'sent', attempt: 0, at: 0 }, now, 100, options)?.type;
  expect([at(80), at(95), at(500, { resendUnknown: true })]).toEqual([undefined, 'unknown', undefined]);
});
