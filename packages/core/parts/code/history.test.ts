import { expect, test } from '@jest/globals';
import { printOfData, printOfFunction } from './function-print.ts';
import { firstHistory, judgeCode, type CodeHistory, type DeclaredCode } from './history.ts';

const release = (handlers: Record<string, string>, ownEvents: string[], revision = 0): DeclaredCode => ({
  revision,
  ownEvents,
  ingredients: Object.entries(handlers).map(([id, text]) => ({ id, label: id, event: id, print: printOfData(text) })),
});

/** Starts the releases in turn on the rows of the first. @returns what is said of each later one */
function play(first: DeclaredCode, ...later: DeclaredCode[]): string[] {
  let history: CodeHistory = firstHistory(first);
  return later.map((each) => {
    const verdict = judgeCode(history, each);
    if (verdict.type === 'changed') return verdict.what;
    history = verdict.history;
    return 'accepted';
  });
}

const first = release({ Sold: 'a' }, ['Sold']);

test('a handler that comes with its event needs no word, and can be rolled back and forth', () => {
  const second = release({ Sold: 'a', Voided: 'b' }, ['Sold', 'Voided']);
  expect(play(first, second, first, second)).toEqual(['accepted', 'accepted', 'accepted']);
});

test('a handler that comes a release after its event is a change', () => {
  const events = ['Sold', 'Voided'];
  expect(play(first, release({ Sold: 'a' }, events), release({ Sold: 'a', Voided: 'b' }, events))).toEqual([
    'accepted',
    'Voided is new',
  ]);
});

test('a removed handler is a change', () => {
  expect(play(release({ Sold: 'a', Voided: 'b' }, []), first)).toEqual(['it no longer handles Voided']);
});

test('a rollback to a revision from before the rows were built is accepted', () => {
  expect(play(release({ Sold: 'b' }, ['Sold'], 1), first)).toEqual(['accepted']);
});

test('a stored print without helpers takes those of the first code that fits it', () => {
  const withRate = (rate: number): DeclaredCode => {
    const print = printOfFunction((cents: number) => cents * rate);
    return { revision: 0, ownEvents: [], ingredients: [{ id: 'Sold', label: 'Sold', print }] };
  };
  const ingredients = withRate(1).ingredients.map((each) => ({ ...each, print: { ...each.print, pieces: undefined } }));
  const stored = { ...withRate(1), ingredients };
  expect(play(stored, withRate(1), withRate(2))).toEqual(['accepted', 'Sold has changed']);
  expect(play(stored, release({ Sold: 'other' }, []))).toEqual(['Sold has changed']);
});
