import { expiryIn, type ExpiryNotice } from '@tradewind/declaration/retention/notice.ts';
import { receiptLevels } from '@tradewind/engine/commands/receipt-store.ts';
import { listUniqueLevels } from '@tradewind/engine/unique/levels.ts';
import { beginRecovery } from '@tradewind/event-store/continuity/recovery.ts';
import { horizonLevel, type Horizon } from '@tradewind/event-store/horizon.ts';
import { lastPosition } from '../log/pages.ts';
import type { Run, StoringService } from '../run.ts';
import { openTopic } from './topic.ts';

/**
 * Repeats in a restored database the deletions that its log has notices of. That comes before any event is recovered, since a
 * worker's stream may have begun again.
 * @returns the latest horizon up to which the database has all events
 */
export async function redoExpiries(run: Run, service: StoringService): Promise<Horizon> {
  const { store } = service;
  let { data: horizon } = await horizonLevel.read(store);
  const [own, end] = [horizon.position, await lastPosition(store)];
  for await (const notice of readLostNotices(run, service)) {
    // A backup from before the cut lacks events for good. That is reported as a loss, and nothing more of it is deleted.
    if (notice.horizon.position > Math.max(own, end)) continue;
    if (notice.horizon.before > horizon.before || notice.horizon.position > horizon.position) {
      await beginRecovery(store);
      await horizonLevel.replace(store, (horizon = notice.horizon));
    }
    const loaded = await store.load(notice.streams.map((stream) => ({ stream })));
    const streams = loaded.filter(({ events }) => events.every(({ time }) => Date.parse(time) < notice.horizon.before));
    const levels = await Promise.all(streams.map(({ stream }) => listUniqueLevels(store, stream)));
    const receipts = notice.tombstones
      ? []
      : streams.flatMap(({ events }) => events.map((each) => receiptLevels.nameOf(each.causationid)));
    await store.remove?.({ streams, leavesTombstones: notice.tombstones, levels: [...levels.flat(), ...receipts] });
  }
  return horizon;
}

async function* readLostNotices(run: Run, service: StoringService): AsyncIterable<ExpiryNotice> {
  for (const partition of await openTopic(service))
    while (partition.hasMore) {
      run.checkSignal();
      await partition.fill();
      const notices = partition.events.splice(0).filter((event) => expiryIn(event));
      const stored = await service.store.findEventIds(notices.map(({ subject: stream }) => ({ stream, version: 1 })));
      yield* notices.flatMap((event, at) => (stored[at] === undefined && expiryIn(event)) || []);
    }
}
