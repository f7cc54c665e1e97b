import { patchSources } from '@tradewind/simulator/threads/patch-sources.ts';
import { projectionBugs } from '../../../../test/planted-bugs/tables.ts';

// Plays the bookshop's projection from the log of seed 1, with the planted bug that the argument names.

patchSources(projectionBugs.find(({ name }) => name === process.argv[2])?.patches ?? []);
const { given } = await import('tradewind/testing');
const { bookshop } = await import('./bookshop.ts');
const scenario = given(bookshop().accounts).whenSimulated(new URL('bookshop.ts', import.meta.url));
console.log(
  await scenario.thenSound().then(
    () => 'is sound',
    (error: Error) => error.message,
  ),
);
