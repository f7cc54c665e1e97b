import type { Clock } from '@tradewind/chassis/clock.ts';

/** For this long after a problem is logged, repeats of it are only counted. */
const QUIET_MS = 60_000;

interface Problem {
  problem: string;
  /** How often the problem occurred since it was last logged. */
  times?: number;
}

/**
 * Logs each problem of the SDK at once, and then at most once a minute, since a collector that is down causes some each
 * second.
 */
export function summarizeProblems(
  clock: Pick<Clock, 'elapsed'>,
  tell: (problem: Problem) => void,
): (problem: unknown) => void {
  const told = new Map<string, { at: number; times: number }>();
  return (said) => {
    const problem = textOf(said);
    const kind = problem.replaceAll(/\d+/g, '');
    const at = clock.elapsed();
    const last = told.get(kind);
    if (last && at - last.at < QUIET_MS) {
      last.times += 1;
      return;
    }
    told.set(kind, { at, times: 0 });
    tell({ problem, ...(last && last.times > 0 && { times: last.times + 1 }) });
  };
}

/** Extracts a message from what the SDK logs. It gives errors as the JSON of their fields. */
function textOf(said: unknown): string {
  if (said instanceof Error) return said.message;
  try {
    const { message } = JSON.parse(String(said)) as { message?: unknown };
    return typeof message === 'string' && message ? message : String(said);
  } catch {
    return String(said);
  }
}
