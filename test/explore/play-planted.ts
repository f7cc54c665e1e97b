import { patchSources } from '@tradewind/simulator/threads/patch-sources.ts';
import fc from 'fast-check';
import { wrongEndings } from '../planted-bugs/retention.ts';
import { leaks } from '../planted-bugs/tables.ts';

// Searches from a seed, with the planted bug that the first argument names.

const bug = [...leaks, ...wrongEndings].find(({ name }) => name === process.argv[2])!;
patchSources(bug.patches);
const options = { seed: Number(process.argv[3]), numRuns: 200, endOnFailure: true };
const found = wrongEndings.includes(bug)
  ? await fc.check((await import('./endings/play.ts')).onlyWhatHasEndedGoes, options)
  : await fc.check((await import('./tenants/play.ts')).tenantsAreApart, options);
console.log(found.failed ? `found in run ${found.numRuns}: ${found.errorInstance}` : 'not found');
