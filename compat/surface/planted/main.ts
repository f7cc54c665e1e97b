import { writeFileSync } from 'node:fs';
import { checkSurface, ROOT, type Outcome } from '../check.ts';
import { describeBreak } from '../compare/exceptions.ts';
import { hasHelm } from '../read/alerts.ts';
import { report } from '../report.ts';
import { runMain } from '../run-main.ts';
import { withTree, type Tree } from '../tree/tree.ts';
import { plantedAdditions, plantedBreaks, type Edit } from './edits.ts';
import { findMisjudgedChanges, schemaChangeCount } from './schema-changes.ts';

/**
 * The script of `make compat-planted`. It plants breaking changes in one copy of the code, and the check must report
 * each. It plants harmless additions in another copy, which must pass.
 */
await runMain(async (say) => {
  if (!hasHelm()) throw new Error('Planting a break in an alert needs helm.');
  say(`Trying the differ on ${schemaChangeCount} changes of a schema, in both directions…`);
  const misjudged = await findMisjudgedChanges();
  misjudged.forEach(say);

  say(`Checking a copy with ${plantedBreaks.length} breaks…`);
  const broken = await checkWith(plantedBreaks);
  const lines = broken.breaks.map(describeBreak);
  const found = plantedBreaks.map(({ name, reported }) => ({ name, line: lines.find((each) => reported.test(each)) }));
  for (const { name, line } of found) say(line ? `  found   ${name}: ${line}` : `  MISSED  ${name}`);
  const ofBreaks = report(broken, true);
  const allFound = found.every(({ line }) => line) && ofBreaks.exitCode === 1;
  if (!allFound) ofBreaks.lines.forEach(say);

  say(`Checking a copy with ${plantedAdditions.length} optional additions…`);
  const ofAdditions = report(await checkWith(plantedAdditions), true);
  ofAdditions.lines.forEach(say);
  return misjudged.length === 0 && allFound && ofAdditions.exitCode === 0 ? 0 : 1;
});

function checkWith(edits: Edit[]): Promise<Outcome> {
  return withTree(ROOT, (tree) => {
    for (const edit of edits) plant(tree, edit);
    return checkSurface(tree, () => undefined);
  });
}

function plant(tree: Tree, { files, from, to }: Edit): void {
  const sources = tree.find(files).filter((file) => !file.endsWith('.test.ts') && tree.read(file).includes(from));
  if (sources.length === 0)
    throw new Error(`No file of ${files} has ${JSON.stringify(from)}: update the planted edit.`);
  for (const file of sources) writeFileSync(tree.path(file), tree.read(file).replaceAll(from, to));
}
