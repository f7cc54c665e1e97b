import path from 'node:path/posix';
import { MODULE, type References } from './references.ts';

/** A test file that a change can reach. */
export interface ReachedTest {
  file: string;
  /** The number of references that lead from the test to the change: 0 if the test itself has changed. */
  steps: number;
}

/** Files that reach tests without being named by them, and the beginning of those tests' paths. */
const UNNAMED: [changed: RegExp, tests: string][] = [
  [/^(package(-lock)?\.json|jest\.config\.js|test\/jest\/.*\.js)$/, ''],
  [/(^|\/)(package(-lock)?\.json|Dockerfile)$|^(\.github\/|Makefile$)/, 'test/repository/'],
  [/^charts\/.*(?<!\.ts|\.md)$/, 'charts/'],
  [/^(platform|services\/shop)\/console\//, 'test/console/'],
];
/** The distance of a test that no reference leads to. It comes after those that name the change. */
const UNNAMED_STEPS = 2;

const isTest = (file: string) => file.endsWith('.test.ts');

/** Lists the tests among `files` that the changed files can reach, the nearest first. */
export function findReachedTests(changed: string[], files: string[], { users }: References): ReachedTest[] {
  const tests = files.filter(isTest);
  const steps = countSteps(changed, users);
  for (const file of changed)
    for (const test of findUnnamedTests(file, tests, users))
      steps.set(test, Math.min(UNNAMED_STEPS, steps.get(test) ?? Infinity));
  return tests
    .flatMap((file) => {
      const count = steps.get(file);
      if (count === undefined) return [];
      return [{ file, steps: count, shared: Math.max(...changed.map((each) => countSharedFolders(each, file))) }];
    })
    .sort((a, b) => rank(a) - rank(b) || a.steps - b.steps)
    .map(({ file, steps: count }) => ({ file, steps: count }));
}

/**
 * Ranks a test by its steps, less two for each folder that it shares with the change. Most tests reach the runtime
 * through one harness, so steps alone would not tell the tests of sagas from those of views.
 */
function rank({ steps, shared }: { steps: number; shared: number }): number {
  return steps === 0 ? Number.MIN_SAFE_INTEGER : steps - 2 * shared;
}

function countSteps(changed: string[], users: References['users']): Map<string, number> {
  const steps = new Map(changed.map((file) => [file, 0]));
  // A map's iterator also visits what is added meanwhile, which makes this a search by breadth.
  for (const [file, count] of steps)
    for (const user of users.get(file) ?? []) if (!steps.has(user)) steps.set(user, count + 1);
  return steps;
}

function findUnnamedTests(file: string, tests: string[], users: References['users']): string[] {
  const starts = UNNAMED.filter(([pattern]) => pattern.test(file)).map(([, start]) => start);
  if (starts.length > 0) return tests.filter((test) => starts.some((start) => test.startsWith(start)));
  if (MODULE.test(file) || file.endsWith('.md') || users.has(file)) return [];
  // A data file that nothing names, such as a snapshot, belongs to the tests of the nearest folder that has any.
  for (let folder = path.dirname(file); folder !== '.'; folder = path.dirname(folder)) {
    const found = tests.filter((test) => test.startsWith(`${folder}/`));
    if (found.length > 0) return found;
  }
  return [];
}

function countSharedFolders(one: string, other: string): number {
  const folders = path.dirname(one).split('/');
  const otherFolders = path.dirname(other).split('/');
  const firstOther = folders.findIndex((name, depth) => name !== otherFolders[depth]);
  return firstOther < 0 ? folders.length : firstOther;
}
