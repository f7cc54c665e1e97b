import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import { encodeMessage } from '../message.ts';
import { partitionForKey } from '../partition.ts';
import type { Message, Position } from '../port.ts';
import type { LogDatabase } from './database.ts';
import type { StoredTopic } from './topics.ts';

const PUBLISH = { name: 'log-publish', text: 'select log.publish($1::int[], $2::int[], $3, $4::int[], $5::int[])' };
/** Largest statement, in UTF-16 units, unless a single message is larger. */
const MAX_STATEMENT_LENGTH = 4_000_000;

interface PublishBatch {
  topic: StoredTopic;
  partitions: number[];
  lines: string[];
  size: number;
}

/** Concurrent calls share a statement and a commit. */
export class PostgresPublisher {
  readonly #database: LogDatabase;
  readonly #lots: Batcher<PublishBatch, Position[]>;

  constructor(database: LogDatabase) {
    this.#database = database;
    this.#lots = new Batcher({
      send: (lots) => this.#send(lots),
      weigh: (lot) => lot.size,
      maxWeight: MAX_STATEMENT_LENGTH,
    });
  }

  /** Sends what exceeds one statement in sequence, so that no message is in the log without those before it. */
  async publish(topic: StoredTopic, messages: Message[], partitions: number): Promise<Position[]> {
    const positions: Position[] = [];
    for (const lot of splitIntoBatches(topic, messages, partitions)) positions.push(...(await this.#lots.add(lot)));
    return positions;
  }

  async #send(lots: PublishBatch[]): Promise<Position[][]> {
    const { ids, counts, slots, places } = groupByPartition(lots);
    const lines = lots.map((lot) => lot.lines.join('\n')).join('\n');
    const [row] = await this.#database.rows(PUBLISH, [
      arrayLiteral(ids),
      arrayLiteral(counts),
      lines,
      arrayLiteral(slots),
      arrayLiteral(places),
    ]);
    const firsts = (row?.[0] as string[]).map(Number);
    let at = 0;
    return lots.map(({ partitions }) =>
      partitions.map((partition) => {
        const offset = (firsts[(slots[at] ?? 0) - 1] ?? 0) + (places[at] ?? 0);
        at += 1;
        return { partition, offset };
      }),
    );
  }
}

/** The partitions in ascending order with their message counts; for each message the index of its partition (from 1) and its index there (from 0). */
function groupByPartition(lots: PublishBatch[]): {
  ids: number[];
  counts: number[];
  slots: number[];
  places: number[];
} {
  const targets = lots.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => topic.partitionIds[partition] ?? 0),
  );
  const ids = [...new Set(targets)].sort((a, b) => a - b);
  const slotOf = new Map(ids.map((id, index) => [id, index + 1]));
  const slots = targets.map((id) => slotOf.get(id) ?? 0);
  const counts = ids.map(() => 0);
  const places = slots.map((slot) => {
    const place = counts[slot - 1] ?? 0;
    counts[slot - 1] = place + 1;
    return place;
  });
  return { ids, counts, slots, places };
}

function splitIntoBatches(topic: StoredTopic, messages: Message[], partitions: number): PublishBatch[] {
  const all: PublishBatch[] = [];
  // All are encoded before any is sent, so a message that is too large leaves nothing of its call in the log.
  const lines = messages.map(encodeMessage);
  for (const [at, line] of lines.entries()) {
    let lot = all.at(-1);
    if (!lot || lot.size + line.length > MAX_STATEMENT_LENGTH)
      all.push((lot = { topic, partitions: [], lines: [], size: 0 }));
    lot.lines.push(line);
    lot.partitions.push(partitionForKey(messages[at]?.key ?? '', partitions));
    lot.size += line.length;
  }
  return all;
}

/** An array literal. The driver would inspect each element to build one. */
function arrayLiteral(numbers: number[]): string {
  return `{${numbers.join(',')}}`;
}
