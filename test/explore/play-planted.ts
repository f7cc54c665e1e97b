import { patchSources } from '../planted-bugs/search/patch-sources.ts';
import * as fc from 'fast-check';
import { harmfulRepairs } from '../planted-bugs/repairs.ts';
import { wrongEndings } from '../planted-bugs/retention.ts';
import { leaks } from '../planted-bugs/tables.ts';

// Searches from a seed, with the planted bug that the first argument names.

const bug = [...leaks, ...wrongEndings, ...harmfulRepairs].find(({ name }) => name === process.argv[2])!;
patchSources(bug.patches);
const report: fc.UniversalPlugin = () => ({
  onAllRunsComplete: (found) =>
    console.log(found.failed ? `found in run ${found.numRuns}: ${found.errorInstance}` : 'not found'),
});
const options = {
  seed: Number(process.argv[3]),
  numRuns: 200,
  endOnFailure: true,
  noDefaultPlugins: true,
  plugins: [report],
};

if (harmfulRepairs.includes(bug))
  await fc.assert((await import('./repairs/play.ts')).repairsDoNoHarm, { ...options, numRuns: 2_000 });
else if (wrongEndings.includes(bug)) await fc.assert((await import('./endings/play.ts')).onlyWhatHasEndedGoes, options);
else await fc.assert((await import('./tenants/play.ts')).tenantsAreApart, options);
