import { measureProgram, type ProgramMeasurement, type MeasureOptions } from './measure-program.ts';
import { describeStall } from './stall.ts';

/** A program to measure, with its own options. Its `phases` may leave out the last ones. */
export type Side = Pick<MeasureOptions, 'program'> & Partial<Omit<MeasureOptions, 'seed'>>;

/** The measurements of one phase by side, one for each turn. */
export type PhaseResults = Map<string, ProgramMeasurement[]>;

interface TurnsOptions extends Omit<MeasureOptions, 'program' | 'seed'> {
  runs: number;
  /** The programs to measure, by name. */
  sides: Record<string, Side>;
  say(line: string): void;
}

/** Measures all sides in turns. Each turn has its own seed, the same for all. @returns the results of each phase */
export async function measureInTurns({ runs, sides, say, ...options }: TurnsOptions): Promise<PhaseResults[]> {
  const found = options.phases.map((): PhaseResults => new Map(Object.keys(sides).map((name) => [name, []])));
  for (let run = 1; run <= runs; run += 1)
    for (const [name, side] of rotate(Object.entries(sides), run - 1)) {
      const phases = await measureProgram({ ...options, ...side, seed: run });
      phases.forEach((measured, phase) => {
        say(`  ${name}, turn ${run} of ${runs}: ${describeMeasurement(measured)}`);
        if (measured.stall) say(`  In that turn, ${describeStall(measured.stall)}.`);
        found[phase]?.get(name)?.push(measured);
      });
    }
  return found;
}

/** Each turn begins with another side, since a shared machine may be slow at regular times, and always for the same side. */
export function rotate<Item>(items: Item[], by: number): Item[] {
  return [...items.slice(by % items.length), ...items.slice(0, by % items.length)];
}

export function describeMeasurement(measured: ProgramMeasurement): string {
  const { perSecond, latency, megabytes, nodeMs, serverMs, cores, confirmed, counts } = measured;
  const times =
    `${perSecond.toFixed(1)}/s, p50 ${latency.p50} ms, p99 ${latency.p99} ms, ${megabytes.toFixed(0)} MB, CPU per order: Node ${nodeMs.toFixed(2)} ms, ` +
    `servers ${serverMs.toFixed(2)} ms, ${cores.toFixed(2)} cores, ${(100 * confirmed).toFixed(0)} % confirmed`;
  if (!counts) return times;
  return (
    `${times}; ${counts.commits.toFixed(1)} commits, ${counts.statements.toFixed(1)} statements, ${counts.rows.toFixed(0)} rows, ` +
    `${counts.walKilobytes.toFixed(1)} KB of WAL, ${counts.keptKilobytes.toFixed(1)} KB kept`
  );
}
