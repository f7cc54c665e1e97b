import { globSync, readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const CORE = path.resolve(import.meta.dirname, '../../../packages/core');

/** For each loaded file of `packages/core`: whether each of its named functions was called, by `OFFSET NAME`. */
export type Reach = Record<string, Record<string, boolean>>;

/** V8 lists no function that is inside one which was never called. */
export function toReach(scripts: Profiler.ScriptCoverage[]): Reach {
  const own = scripts.filter(({ url }) => url.startsWith('file:') && fileURLToPath(url).startsWith(CORE));
  const calledIn = ({ functions }: Profiler.ScriptCoverage) =>
    functions
      .filter(({ functionName }) => /^[#\w]/.test(functionName))
      .map(({ functionName, ranges: [range] }) => [`${range!.startOffset} ${functionName}`, range!.count > 0] as const);
  return Object.fromEntries(
    own.map((script) => [path.relative(CORE, fileURLToPath(script.url)), Object.fromEntries(calledIn(script))]),
  );
}

export function addReach(sum: Reach, reach: Reach): void {
  for (const [file, functions] of Object.entries(reach))
    for (const [name, isCalled] of Object.entries(functions)) (sum[file] ??= {})[name] ||= isCalled;
}

/** Lists what a search has never reached: a line for each file that was not loaded, and for each with functions that were not called. */
export function describeReach(reach: Reach): { summary: string; lines: string[] } {
  const files = globSync('**/*.ts', {
    cwd: CORE,
    exclude: ['**/*.test.ts', '**/*.conformance.ts', '**/conformance/**', '**/node_modules/**'],
  });
  const hasFunctions = (file: string) =>
    /^(export )?(async )?(function|class) /m.test(readFileSync(path.join(CORE, file), 'utf8'));
  const unloaded = files.filter((file) => !reach[file] && hasFunctions(file)).sort();
  const all = Object.values(reach).flatMap((functions) => Object.values(functions));
  const missed = Object.entries(reach)
    .map(([file, functions]) => [file, Object.keys(functions).filter((name) => !functions[name])] as const)
    .filter(([, names]) => names.length > 0)
    .map(([file, names]) => `${file}: ${names.map((name) => name.replace(/^\d+ /, '')).join(', ')}`);
  return {
    summary: `${all.filter(Boolean).length} of ${all.length} named functions called, and ${unloaded.length} of ${files.length} files never loaded`,
    lines: [...missed.sort(), ...unloaded.map((file) => `${file}: never loaded`)],
  };
}
