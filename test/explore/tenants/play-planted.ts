import { patchSources } from '@tradewind/simulator/threads/patch-sources.ts';
import fc from 'fast-check';
import { leaks } from '../../planted-bugs/tables.ts';

// Searches from a seed, with the planted bug that the first argument names.

patchSources(leaks.find(({ name }) => name === process.argv[2])!.patches);
const { tenantsAreApart } = await import('./play.ts');
const found = await fc.check(tenantsAreApart, { seed: Number(process.argv[3]), numRuns: 200, endOnFailure: true });
console.log(found.failed ? `found in run ${found.numRuns}: ${found.errorInstance}` : 'not found');
