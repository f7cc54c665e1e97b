import { dropReceiptCopies } from '@tradewind/core/commands/runtime/receipt-copies.ts';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import { expiryIn, type ExpiryNotice } from '@tradewind/core/retention/notice.ts';
import { retentionProgress } from '@tradewind/core/retention/runtime/progress.ts';
import { listUniqueLevels } from '@tradewind/core/unique/runtime/levels.ts';
import { beginRecovery } from '@tradewind/event-store/continuity/recovery.ts';
import { horizonLevel, type Horizon } from '@tradewind/event-store/horizon.ts';
import { lastPosition } from '../log/pages.ts';
import type { Run, StoringService } from '../run.ts';
import { openTopic } from './topic.ts';

/**
 * Repeats in a restored database the deletions that its log has notices of. That comes before any event is recovered, since a
 * worker's stream may have begun again.
 * @returns the latest horizon, with those cuts of the log before which the database has all events
 */
export async function redoExpiries(run: Run, service: StoringService): Promise<Horizon> {
  const { store } = service;
  let { data: horizon } = await horizonLevel.read(store);
  const [own, end] = [horizon.position, await lastPosition(store)];
  for await (const notice of readLostNotices(run, service)) {
    await beginRecovery(store);
    const { revision, data: progress } = await retentionProgress.read(store);
    if (!progress.hasStrayReceipts)
      await retentionProgress.write(store, revision, { ...progress, hasStrayReceipts: true });
    // A backup from before the cut lacks events for good, which is reported as a loss. Its ids are used up all the same.
    const { data: stored } = await horizonLevel.read(store);
    if (notice.horizon.before > stored.before || notice.horizon.position > stored.position)
      await horizonLevel.replace(
        store,
        (horizon =
          notice.horizon.position > Math.max(own, end) ? { ...stored, before: notice.horizon.before } : notice.horizon),
      );
    const loaded = await store.load(notice.streams.map((stream) => ({ stream })));
    const streams = loaded.filter(({ events }) => events.every(({ time }) => Date.parse(time) < notice.horizon.before));
    const levels = await Promise.all(streams.map(({ stream }) => listUniqueLevels(store, stream)));
    // The receipts of a closed aggregate's webhooks and of other teams stay, without their copies of its events.
    const events = streams.flatMap((each) => each.events);
    await dropReceiptCopies(store, events);
    const causes = events.map(({ causationid }) => causationid);
    const receipts = causes
      .filter((id) => run.storing.some(({ name }) => id.startsWith(`${name}.`)))
      .map((id) => receiptLevels.nameOf(id));
    await store.remove?.({ streams, leavesTombstones: notice.tombstones, levels: [...levels.flat(), ...receipts] });
  }
  return horizon;
}

async function* readLostNotices(run: Run, service: StoringService): AsyncIterable<ExpiryNotice> {
  for (const partition of await openTopic(service, run.startOf(service.name)))
    while (partition.hasMore) {
      run.checkSignal();
      await partition.fill();
      const notices = partition.events.splice(0).filter((event) => expiryIn(event));
      const stored = await service.store.findEventIds(notices.map(({ subject: stream }) => ({ stream, version: 1 })));
      yield* notices.flatMap((event, at) => (stored[at] === undefined && expiryIn(event)) || []);
    }
}
