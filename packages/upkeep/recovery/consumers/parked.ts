import type { ParkedRecord } from '@tradewind/log/parking/port.ts';
import { endsOf, partitionPages, type Watch } from '../log/pages.ts';
import type { GroupConsumer } from './consumer.ts';

/** A list limit that is high enough to return every record of a parking lot. */
const ALL = 1_000_000;

/** Removes the parked records of a consumer that is being rebuilt: it will read them from the log again, in order. */
export async function clearParked({ group, lot }: GroupConsumer): Promise<void> {
  for (const { id } of (await lot?.list(group, { state: 'parked', limit: ALL })) ?? [])
    await lot?.markHandled(group, id);
}

/**
 * Updates the offsets of a group's parked and dropped records after events were republished to a topic. The old offsets
 * now belong to other events, which the consumer would skip.
 */
export async function relocateParked({ group, log, lot }: GroupConsumer, topic: string, watch: Watch): Promise<void> {
  if (!lot) return;
  const records = (await lot.list(group, { limit: ALL })).filter((each) => each.topic === topic);
  if (records.length === 0) return;
  for (const { id, partition } of records) await lot.relocate(group, id, { partition, offset: -Number(id) });
  const unplaced: Map<string, ParkedRecord[]> = Map.groupBy(records, ({ envelope }) => envelope.id);
  for (const ends of await endsOf(log, topic))
    for await (const page of partitionPages(log, topic, ends, watch)) {
      const found = page.flatMap(({ envelope, partition, offset }) => {
        const record = unplaced.get(envelope.id)?.shift();
        return record ? [{ id: record.id, partition, offset }] : [];
      });
      for (const { id, ...place } of found) await lot.relocate(group, id, place);
    }
}
