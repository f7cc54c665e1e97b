import manifest from '../package.json' with { type: 'json' };
import { benchmarks } from './benchmarks.ts';
import { writePages } from './pages/files.ts';
import { headlineTable } from './pages/overview.ts';
import { section } from './pages/section.ts';
import { writePictures } from './picture.ts';
import { machine, readAll, write } from './result.ts';

/** `make bench`: measures all, or `ONLY=name`. `BENCH_SHORT=1` only checks that they work, and writes nothing. */
const say = (line: string) => void process.stderr.write(`${line}\n`);
const { ONLY: only = '', BENCH_SHORT: short, BENCH_LONG: long } = process.env;
const inFolder = Object.keys(benchmarks).filter((name) => !only || name.startsWith(`${only}/`));
const names = only && Object.hasOwn(benchmarks, only) ? [only] : inFolder;
if (names.length === 0) {
  say(`ONLY=${only} is not one of: ${Object.keys(benchmarks).join(', ')}`);
  process.exit(2);
}
for (const name of names) {
  say(`Measuring ${name}`);
  const found = await benchmarks[name]?.({ short: short === '1', long: long === '1', say });
  if (!found) continue;
  const result = { name, version: manifest.version, machine: machine(), at: new Date().toISOString(), ...found };
  process.stdout.write(`${section(result).join('\n')}\n`);
  if (short === '1') {
    headlineTable([result]); // This throws if a headline names no row.
    continue;
  }
  write(result);
  await writePictures(result.pictures ?? []);
}
if (short !== '1') writePages(readAll());
