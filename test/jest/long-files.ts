import path from 'node:path';

/** The time that a file of `make test` may take on two cores, beside the files of the other workers. */
const LIMIT_MS = 20_000;

/** The fields of Jest's result for one test file that are used here. */
export interface TimedFile {
  testFilePath: string;
  perfStats: { runtime: number };
}

/** Returns the lines that name each file over the limit, the longest first. */
export function listLongFiles(files: TimedFile[], root: string): string[] {
  const lines = files
    .map(({ testFilePath, perfStats }) => ({ file: path.relative(root, testFilePath), ms: perfStats.runtime }))
    .filter(({ ms }) => ms > LIMIT_MS)
    .sort((a, b) => b.ms - a.ms)
    .map(({ file, ms }) => `  ${Math.ceil(ms / 1_000)} s  ${file}`);
  if (lines.length === 0) return [];
  const advice = 'Unless the machine was busy, make them quicker, or list them in test/jest/slow.js';
  return [`These files took more than ${LIMIT_MS / 1_000} s. ${advice}:`, ...lines];
}
