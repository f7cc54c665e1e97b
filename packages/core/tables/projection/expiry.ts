import type { LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { expiringOf, findExpiredIds, servicesReadBy } from '../../retention/expires-with.ts';
import { isHistory, type Expiries } from '../../retention/history.ts';
import { findShrinking } from '../../views/rebuild/expired-rows.ts';
import { listDroppedIds, HistoryReader } from '../../views/rebuild/history-reader.ts';
import type { OffsetRange } from '../../views/rebuild/read-by-time.ts';
import type { Expired } from './effects.ts';
import type { Event } from './fold.ts';
import { findCut } from './log-cut.ts';
import type { RunningProjection } from './writer.ts';

/** Returns the batches that fill a projection with retention: the history too, and with each event what it has outlived. */
export async function* withHistoryOf(
  { projection, effects, log, parking }: RunningProjection,
  { findTombstones }: Expiries,
  ranges: OffsetRange[],
  batchSize: number,
): AsyncIterable<(LogRecord & Event)[]> {
  const dropped = await listDroppedIds(parking);
  for await (const batch of new HistoryReader(log, projection.topics).read(ranges, batchSize)) {
    const records = batch
      .filter((record) => !(isHistory(record) && dropped.has(record.envelope.id)))
      .map((record) => ({ ...record, outlived: new Array<Expired>() }));
    for (const kind of expiringOf(projection.folds)) {
      const ids = records.map(({ envelope }) => effects.idIn(envelope, kind.key ?? '') ?? '');
      const expired = await findExpiredIds(findTombstones, [kind], ids);
      ids.forEach((id, at) => expired.has(id) && records[at]?.outlived.push({ ...kind, id }));
    }
    yield records;
  }
}

/** Says why a rebuild could lose rows. A topic that retention has cut loses none, since its service has the history. */
export async function findLoss({ projection, log, expiries }: RunningProjection): Promise<string | undefined> {
  if (!expiries) return findCut(log, projection.topics);
  for (const service of servicesReadBy(projection.folds)) {
    const cut = await findCut(log, [topicOf(service)]);
    if (cut && !(await expiries.hasBegun(service))) return cut;
  }
  return findShrinking(expiries, projection.folds);
}
