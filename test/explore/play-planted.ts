import { patchSources } from '@tradewind/simulator/threads/patch-sources.ts';
import fc from 'fast-check';
import { harmfulRepairs } from '../planted-bugs/repairs.ts';
import { wrongEndings } from '../planted-bugs/retention.ts';
import { leaks } from '../planted-bugs/tables.ts';

// Searches from a seed, with the planted bug that the first argument names.

const bug = [...leaks, ...wrongEndings, ...harmfulRepairs].find(({ name }) => name === process.argv[2])!;
patchSources(bug.patches);
const options = { seed: Number(process.argv[3]), numRuns: 200, endOnFailure: true };
const found = await search();
console.log(found.failed ? `found in run ${found.numRuns}: ${found.errorInstance}` : 'not found');

async function search() {
  if (harmfulRepairs.includes(bug))
    return fc.check((await import('./repairs/play.ts')).repairsDoNoHarm, { ...options, numRuns: 2_000 });
  return wrongEndings.includes(bug)
    ? fc.check((await import('./endings/play.ts')).onlyWhatHasEndedGoes, options)
    : fc.check((await import('./tenants/play.ts')).tenantsAreApart, options);
}
