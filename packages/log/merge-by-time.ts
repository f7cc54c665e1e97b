import type { LogRecord } from './port.ts';

/** Merges the pages of several partitions by the times of their events. The records of a partition keep their order. */
export async function* mergeByTime(partitions: AsyncIterable<LogRecord[]>[]): AsyncIterable<LogRecord> {
  const heads: { record: LogRecord; at: number; rest: AsyncIterator<LogRecord, void> }[] = [];
  const advance = async (rest: AsyncIterator<LogRecord, void>) => {
    const { value: record } = await rest.next();
    if (record) heads.push({ record, at: Date.parse(record.envelope.time), rest });
    heads.sort((one, other) => one.at - other.at);
  };
  for (const pages of partitions) await advance(flatten(pages));
  for (let head = heads.shift(); head; head = heads.shift()) {
    yield head.record;
    await advance(head.rest);
  }
}

async function* flatten(pages: AsyncIterable<LogRecord[]>): AsyncGenerator<LogRecord, void> {
  for await (const page of pages) yield* page;
}
