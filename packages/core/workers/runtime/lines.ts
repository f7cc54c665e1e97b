import type { Bounds, AllBounds } from '../limits.ts';

/** The calls of one key in one process. A worker without keys has the key `''`. */
export interface Line {
  key: string;
  running: number;
  /** The calls that began less than a second ago, or are about to begin. */
  recent: number;
  waiting: number;
  /** Lines that wait are served in the order of this number. */
  turn: number;
}

/** The span of `perSecond`. */
export const WINDOW_MS = 1_000;

/**
 * Deals the free capacity to the lines of all processes, one call for each line in turn. Every process computes this
 * and takes only its own part, so the process that frees a slot has no advantage.
 * @param lines in the same order for every process, since that decides between equal turns.
 * @returns a line for each call that may begin.
 */
export function deal(lines: readonly Line[], limits: AllBounds): Line[] {
  const dealt: Line[] = [];
  const hasRoom = ({ atOnce = Infinity, perSecond = Infinity }: Bounds, counts: (line: Line) => boolean) => {
    const [counted, added] = [lines.filter(counts), dealt.filter(counts).length];
    return sum(counted, 'running') + added < atOnce && sum(counted, 'recent') + added < perSecond;
  };
  let next = lines.filter(({ waiting }) => waiting > 0).sort((a, b) => a.turn - b.turn);
  for (let round = 1; next.length > 0; round += 1) {
    const served = dealt.length;
    for (const line of next)
      if (hasRoom(limits, () => true) && hasRoom(limits.each ?? {}, ({ key }) => key === line.key)) dealt.push(line);
    next = dealt.slice(served).filter(({ waiting }) => waiting > round);
  }
  return dealt;
}

export function sum(lines: readonly Line[], field: 'running' | 'recent' | 'waiting'): number {
  return lines.reduce((total, line) => total + line[field], 0);
}
