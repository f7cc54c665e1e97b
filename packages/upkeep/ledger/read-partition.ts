import type { LogRecord, PartitionEnds } from '@tradewind/log/port.ts';
import type { LedgerSources } from './sources.ts';

const PAGE = 500;

/** Yields the records of a partition from `first` to before `next`, in pages. */
export async function* readPartition(
  log: LedgerSources['log'],
  topic: string,
  { partition, first, next }: PartitionEnds,
): AsyncIterable<LogRecord[]> {
  for (let from = first; from < next;) {
    const page = await log.read(topic, partition, from, Math.min(PAGE, next - from));
    yield page.filter(({ offset }) => offset < next);
    from = (page.at(-1)?.offset ?? next) + 1;
  }
}
