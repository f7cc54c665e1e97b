import { releases } from '../releases.ts';
import { checkSurface, ROOT } from './check.ts';
import { report } from './report.ts';
import { runMain } from './run-main.ts';
import { withTree } from './tree/tree.ts';

/** The script of `make compat-surface`, which compares today's interfaces with those of each release. */
await runMain(async (say) => {
  say(`Comparing today's surface with that of ${releases.map(({ version }) => version).join(' and ')}…`);
  const { lines, exitCode } = report(await withTree(ROOT, (tree) => checkSurface(tree, say)), Boolean(process.env.CI));
  lines.forEach(say);
  return exitCode;
});
