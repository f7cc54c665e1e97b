import type { Outcome } from './check.ts';
import { describeBreak } from './compare/exceptions.ts';

export interface Report {
  lines: string[];
  /** The exit code: 0 if all is compatible, 1 for a break or a stale exception, 2 if a required check did not run. */
  exitCode: number;
}

/**
 * Builds the report of a check.
 * @param strict whether a kind that lacks its program fails the check, as it does in CI
 */
export function report({ breaks, excepted, stale, failures, skipped }: Outcome, strict: boolean): Report {
  const unchecked = Object.entries(skipped).map(([kind, program]) => `Not checked: ${kind}. Install ${program}.`);
  const lines = [
    ...breaks.map((each) => `${each.release} ${describeBreak(each)}`),
    ...stale.map(({ release, pattern }) => `${release} stale exception, which matches no break: ${pattern}`),
    breaks.length > 0
      ? `Breaks: ${breaks.length}. Keep the old way working, or add an exception to docs/reference/compatibility.md.`
      : `No break in what was checked. Differences that docs/reference/compatibility.md lists: ${excepted.length}.`,
    ...failures,
    ...unchecked,
  ];
  if (breaks.length + stale.length > 0) return { lines, exitCode: 1 };
  return { lines, exitCode: failures.length > 0 || (strict && unchecked.length > 0) ? 2 : 0 };
}
