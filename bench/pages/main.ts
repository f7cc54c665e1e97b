import { readAll } from '../result.ts';
import { stalePages, writePages } from './files.ts';

/** Writes the pages from the saved results, and measures nothing. With `--check`, it only names those that are stale. */
if (process.argv.includes('--check')) {
  const stale = stalePages(readAll());
  for (const name of stale) console.error(`${name} is stale: run \`make docs\``);
  process.exitCode = stale.length > 0 ? 1 : 0;
} else {
  console.log(writePages(readAll()).join('\n') || 'the pages of the benchmarks are up to date');
}
