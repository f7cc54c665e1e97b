import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import { describeNextTicks } from '@tradewind/core/schedules/ticks.ts';

/** Lists the next ticks of each schedule with a cron, by `SERVICE.NAME`. Those of a period depend on when it began. */
export function nextTicksOf({ schedules }: Pick<Outline, 'schedules'>, now: number): Record<string, string[]> {
  return Object.fromEntries(
    schedules
      .filter(({ when, retired }) => !retired && !when.startsWith('every '))
      .map(({ service, name, when: cron, zone }) => [`${service}.${name}`, describeNextTicks({ cron, zone }, now)]),
  );
}
