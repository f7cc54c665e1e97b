import type { Breach } from '@tradewind/simulation/checks/breach.ts';

/** Matches trace lines about faults, which every filtered trace includes. */
const FAULT_LINE = /^\s*[\d.]+ {2}fault|crash-(before|after)|stalls/;
/** Matches trace lines about starts and ends of processes. `traceOf` includes those after the id's first mention. */
const LIFECYCLE_LINE = /^\s*[\d.]+ {2}\S+ +(starts|has started|has ended|is told to stop|cannot start)/;

/** Returns the lines about one saga or aggregate, with all faults; empty when the id is unknown. */
export function traceOf(id: string, lines: readonly string[]): string[] {
  const about = new RegExp(`(?<![\\p{L}\\p{N}])${RegExp.escape(id)}(?![\\p{L}\\p{N}])`, 'u');
  const first = lines.findIndex((line) => about.test(line));
  return first < 0
    ? []
    : lines.filter(
        (line, at) => about.test(line) || FAULT_LINE.test(line) || (at > first && LIFECYCLE_LINE.test(line)),
      );
}

/** Returns the trace up to the first line that reports a breach; all of it if none does. */
export function untilBreach({ invariant }: Breach, lines: readonly string[]): readonly string[] {
  const at = lines.findIndex((line) => line.includes(`breaks ${invariant}`));
  return at < 0 ? lines : lines.slice(0, at + 1);
}
