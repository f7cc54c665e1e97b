import type { Schedule } from '../design/design.ts';
import { partNamed, partsOf } from '../design/lookups.ts';
import type { Effects } from './effects.ts';
import type { Fact } from './facts.ts';
import type { Finding, Observed } from './observed.ts';

const DAY_MS = 86_400_000;

/** A tick has at most one effect, and with `missed: 'all'` none is left out between two others. */
export function* judgeSchedules(observed: Observed, effects: Effects): Iterable<Finding> {
  for (const schedule of partsOf(observed.design, 'schedule')) {
    const isSaga = partNamed(observed.design, schedule.to).kind === 'saga';
    const isTick = ({ data, verb }: Fact) =>
      data.path === `${schedule.name}>${schedule.to}` && verb === (isSaga ? 'Started' : 'Did');
    // The start of a saga is claimed with its other events.
    const ticks = isSaga ? observed.facts.filter(isTick) : effects.takeAll(isTick);
    for (const [owner, own] of Map.groupBy(ticks, ({ data }) => data.mark.replace(/-at\d+$/, ''))) {
      const problem = findProblem(
        observed,
        schedule,
        own.map(({ data }) => Number(data.mark.replace(/.*-at/, ''))),
      );
      if (problem) yield { oracle: 'each-tick-acts-once', part: schedule.name, detail: `for ${owner}, ${problem}` };
    }
  }
}

function findProblem({ beatMs }: Observed, { missed, isDaily }: Schedule, times: number[]): string | undefined {
  const sorted = times.toSorted((a, b) => a - b);
  const gaps = sorted.slice(1).map((time, index) => time - sorted[index]!);
  if (gaps.includes(0)) return 'a tick has two effects';
  return missed === 'all' && gaps.some((gap) => gap > (isDaily ? DAY_MS : beatMs)) ? 'a tick is left out' : undefined;
}
