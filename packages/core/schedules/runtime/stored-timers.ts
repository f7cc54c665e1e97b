import type { EventStore } from '@tradewind/event-store/port.ts';
import { streamOf, toScheduleTimer, type ScheduleTimer } from '../../parts/schedule-names.ts';

const PAGE = 200;

/** Yields the timers of a schedule, page by page. It has one for each id. */
export async function* readTimers(
  store: Pick<EventStore, 'listTimers'>,
  name: string,
): AsyncGenerator<ScheduleTimer[]> {
  for (let after = streamOf(name, ''); ;) {
    const page = await store.listTimers(after, PAGE);
    const own = page.flatMap((timer) => toScheduleTimer(timer) ?? []).filter(({ schedule }) => schedule === name);
    yield own;
    if (own.length < PAGE) return;
    after = page.at(-1)?.id ?? '';
  }
}
