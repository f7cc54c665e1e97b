import type { Parking } from '@tradewind/log/parking/parking.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { GenerationWriter } from './writer.ts';

/**
 * Folds records in as few commits as possible, and parks those that cannot be folded. All records before a parked one
 * are committed first, so a redrive cannot overtake them.
 */
export async function foldOrPark(records: LogRecord[], writer: GenerationWriter, parking: Parking): Promise<void> {
  let rest = records;
  for (let first = rest[0]; first; first = rest[0]) {
    const held = rest.findIndex((record) => !parking.canHandleAll([record]));
    const { count } = held === 0 ? { count: 0 } : await writer.write(held < 0 ? rest : rest.slice(0, held));
    if (count === 0) await foldOrParkOne(first, writer, parking);
    rest = rest.slice(Math.max(1, count));
  }
}

async function foldOrParkOne(record: LogRecord, writer: GenerationWriter, parking: Parking): Promise<void> {
  if (!(await parking.skipOrPark(record))) {
    const failure = await parking.handleWithRetries(record, () => writer.writeAll([record]));
    if (!failure) return;
    await parking.park(record, failure);
  }
  await writer.skipTo({ topic: record.topic, partition: record.partition, next: record.offset + 1 });
}

/**
 * Returns a record's parking key: its topic and key, which covers its stream. With the topic in it, all records of a
 * parked key come from one partition, and so are parked in order.
 */
export function parkingKey({ topic, key }: LogRecord): string {
  return `${topic.slice(topic.indexOf('.') + 1)}/${key}`;
}
