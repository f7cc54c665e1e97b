import type { ReachedTest } from './reach.ts';
import { MODULE, type References } from './references.ts';

/** The test files of each target that needs no container. */
export interface Targets {
  quick: Set<string>;
  slow: Set<string>;
  scenarios: Set<string>;
}

/** The limits that keep the check of a widely used file within three minutes on two cores. */
export const LIMITS = { quickTests: 100, longTests: 1, importers: 40 };

/** The quick tests that search all pages or all sources. Any change can break them, although they name none of its files. */
export const SEARCHING_TESTS = [
  'packages/event-store/levels/kinds.test.ts',
  'scripts/docs-generator/documents.test.ts',
  'scripts/docs-generator/links.test.ts',
  'scripts/docs-generator/reach.test.ts',
  'scripts/public-modules.test.ts',
];

/**
 * Chooses among the reached tests: each that has changed, the nearest quick ones, and the nearest long ones that name a
 * changed file themselves. The tests that search the repository are always chosen.
 * @param all lifts the limits.
 */
export function chooseTests(reached: ReachedTest[], { quick, slow, scenarios }: Targets, all: boolean): string[] {
  const isLong = (file: string) => slow.has(file) || scenarios.has(file);
  const runnable = reached.filter(({ file }) => quick.has(file) || isLong(file));
  const unchanged = runnable.filter(({ steps }) => steps > 0);
  const limited = [
    ...runnable.filter(({ steps }) => steps === 0),
    ...unchanged.filter(({ file }) => quick.has(file)).slice(0, LIMITS.quickTests),
    ...unchanged.filter(({ file, steps }) => isLong(file) && steps === 1).slice(0, LIMITS.longTests),
  ];
  const chosen = (all ? runnable : limited).map(({ file }) => file);
  return [...new Set([...chosen, ...SEARCHING_TESTS.filter((file) => quick.has(file))])];
}

/**
 * Chooses the files for eslint: the changed modules that still exist, and those that import one. A changed type can
 * break a rule there, as when a function begins to return a promise.
 */
export function chooseLinted(changed: string[], files: Set<string>, { importers }: References, all: boolean): string[] {
  const modules = changed.filter((file) => MODULE.test(file));
  const importing = new Set(modules.flatMap((file) => [...(importers.get(file) ?? [])])).difference(new Set(modules));
  const chosen = [...modules, ...[...importing].slice(0, all ? Infinity : LIMITS.importers)];
  return chosen.filter((file) => files.has(file));
}
