import { patchSources } from './search/patch-sources.ts';
import { projectionBugs } from './tables.ts';

// Plays the bookshop's projection from the log of seed 1, with the planted bug that the argument names.

patchSources(projectionBugs.find(({ name }) => name === process.argv[2])?.patches ?? []);
const { given } = await import('tradewind/testing');
const file = new URL('../../packages/core/tables/conformance/bookshop.ts', import.meta.url);
const { bookshop } = await import('@tradewind/core/tables/conformance/bookshop.ts');
const scenario = given(bookshop().accounts).whenSimulated(file);
console.log(
  await scenario.thenSound().then(
    () => 'is sound',
    (error: Error) => error.message,
  ),
);
