import { Batch, PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';

/** The offsets of a partition from `from` up to, but not including, `to`. */
export interface OffsetRange {
  topic: string;
  partition: number;
  from: number;
  to: number;
}

interface Lane extends OffsetRange {
  /** The records that were read and not yet yielded, with the next one last. */
  waiting: LogRecord[];
}

/**
 * Reads partitions together, in batches. Each keeps its order; between them the older event comes first. A replay thus
 * sees a cause before its effect in another partition, as a consumer that keeps up usually does.
 */
export async function* readByTime(
  log: Pick<Log, 'read'>,
  ranges: OffsetRange[],
  batchSize: number,
): AsyncIterable<LogRecord[]> {
  // Each partition holds a page at the same time.
  const maxBytes = Math.ceil((2 * PAGE_BYTES) / Math.max(2, ranges.length));
  const fill = async (lane: Lane): Promise<void> => {
    const { topic, partition, from, to } = lane;
    if (from >= to) return;
    const read = await log.read(topic, partition, from, Math.min(batchSize, to - from), maxBytes);
    lane.waiting = read.filter(({ offset }) => offset < to).reverse();
    lane.from = (lane.waiting[0]?.offset ?? to) + 1;
  };
  const lanes = ranges.map((range): Lane => ({ ...range, waiting: [] }));
  await Promise.all(lanes.map(fill));
  const batch = new Batch<LogRecord>(batchSize);
  for (let lane = oldest(lanes); lane; lane = oldest(lanes)) {
    batch.add(lane.waiting.pop() as LogRecord);
    if (lane.waiting.length === 0) await fill(lane);
    if (batch.isFull) yield batch.take();
  }
  if (batch.first) yield batch.take();
}

function oldest(lanes: Lane[]): Lane | undefined {
  let found: { lane: Lane; time: string } | undefined;
  for (const lane of lanes) {
    const time = lane.waiting.at(-1)?.envelope.time;
    if (time !== undefined && (!found || time < found.time)) found = { lane, time };
  }
  return found?.lane;
}
