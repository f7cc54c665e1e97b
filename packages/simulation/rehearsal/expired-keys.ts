import type { FindTombstones } from '@tradewind/core/retention/expires-with.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { intentOf } from '@tradewind/core/views/fold/changes.ts';
import { findExpiredKeys } from '@tradewind/core/views/rebuild/expired-rows.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { RealData, RealStore } from './real-data.ts';

const PAGE = 1_000;

/** Yields a store's events. Each comes with the views that skip it, as a rebuild does, since their row has expired. */
export async function* withExpiredRows(
  system: System,
  data: RealData,
  store: RealStore,
): AsyncIterable<{ event: Envelope; skippedBy: string[] }> {
  const views = system.services.flatMap(({ name, parts, retention }) =>
    retention ? parts.filter(isView).map((view) => ({ name: `view ${name}.${view.storedAs}`, view })) : [],
  );
  const find: FindTombstones = async (service, streams) => (await data.get(service)?.findTombstones?.(streams)) ?? [];
  const mark = async (events: Envelope[]) => {
    const marked = events.map((event) => ({ event, skippedBy: new Array<string>() }));
    for (const {
      name,
      view: { fold },
    } of views) {
      const keys = events.map((envelope) => intentOf(fold.withoutKeys, { topic: '', envelope })?.step?.key ?? '');
      const expired = await findExpiredKeys(find, fold, keys);
      keys.forEach((key, at) => expired.has(key) && marked[at]?.skippedBy.push(name));
    }
    return marked;
  };
  const page: Envelope[] = [];
  for await (const event of store.events()) if (page.push(event) === PAGE) yield* await mark(page.splice(0));
  yield* await mark(page);
}
