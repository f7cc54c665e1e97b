import type { EventStore } from '@tradewind/event-store/port.ts';
import { streamOf, toScheduleTimer, type ScheduleTimer } from '../../parts/schedule-names.ts';

const PAGE = 200;
/** A tick that waits for the log is put off by a second at a time, so its timer is due within this time. */
const SOON_MS = 2_000;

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

/** Lists the timers of a schedule that are among the first page of those that are due, or soon will be. */
export async function readDueTimers(
  store: Pick<EventStore, 'dueTimers'>,
  name: string,
  now: number,
): Promise<ScheduleTimer[]> {
  const page = await store.dueTimers(now + SOON_MS, PAGE);
  return page.flatMap((timer) => toScheduleTimer(timer) ?? []).filter(({ schedule }) => schedule === name);
}
