import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import { copyJson } from '@tradewind/messages/copy-json.ts';
import { encodeMessage, type PlacedRecord } from '../message.ts';
import { partitionForKey } from '../partition.ts';
import type { Message, Position } from '../port.ts';
import type { LogDatabase } from './database.ts';
import { TemplateCache } from './templates.ts';
import type { StoredTopic } from './topics.ts';

const PUBLISH = {
  name: 'log-publish',
  // The `where` clause checks the template ids. It does not depend on the result of `log.append`, so PostgreSQL
  // evaluates it first, and appends nothing if it fails.
  text: `
  select firsts, now_ms from log.append($1::int[], $2::int[], $3, $4::int[], $5::int[], $6::int[])
  where (select coalesce(sum(hashtext(template)), 0) from log.templates where template_id = any($4::int[])) = $7`,
};
/** Largest statement, in UTF-16 units, unless a single message is larger. */
const MAX_STATEMENT_LENGTH = 4_000_000;

interface PublishBatch {
  topic: StoredTopic;
  partitions: number[];
  messages: { message: Message; line: string }[];
  size: number;
}

/** Publishes to the log in PostgreSQL. Concurrent calls share a statement and a commit. */
export class PostgresPublisher {
  readonly #database: LogDatabase;
  readonly #templates: TemplateCache;
  readonly #onPublished: (topic: string, records: PlacedRecord[]) => void;
  readonly #lots: Batcher<PublishBatch, Position[]>;

  /** @param onPublished is called after each commit, before the calls that it has served resolve. */
  constructor(database: LogDatabase, onPublished: (topic: string, records: PlacedRecord[]) => void) {
    this.#database = database;
    this.#templates = new TemplateCache(database);
    this.#onPublished = onPublished;
    this.#lots = new Batcher({
      send: (lots) => this.#send(lots),
      weigh: (lot) => lot.size,
      maxWeight: MAX_STATEMENT_LENGTH,
    });
  }

  /**
   * Publishes messages. If they exceed one statement, the parts are sent in sequence, so that no message is in the log
   * without those before it.
   */
  async publish(topic: StoredTopic, messages: Message[], partitions: number): Promise<Position[]> {
    const positions: Position[] = [];
    for (const lot of splitIntoBatches(topic, messages, partitions)) positions.push(...(await this.#lots.add(lot)));
    return positions;
  }

  async #send(lots: PublishBatch[]): Promise<Position[][]> {
    const { ids, counts, slots, places } = groupByPartition(lots);
    const entries = await this.#templates.toEntries(lots.flatMap(({ messages }) => messages));
    const [row] = await this.#database.rows(PUBLISH, [
      arrayLiteral(ids),
      arrayLiteral(counts),
      entries.map(({ body }) => body).join('\n'),
      arrayLiteral(entries.map(({ templateId }) => templateId ?? 'null')),
      arrayLiteral(slots),
      arrayLiteral(places),
      this.#templates.checksumOf(entries),
    ]);
    if (!row) throw this.#templates.invalidate();
    const firsts = (row[0] as string[]).map(Number);
    const at = Number(row[1]);
    let n = 0;
    const published = lots.map(({ partitions, messages }) =>
      messages.map(({ message: { key, envelope }, line }, index): PlacedRecord => {
        const offset = (firsts[(slots[n] ?? 0) - 1] ?? 0) + (places[n] ?? 0);
        n += 1;
        return { partition: partitions[index] ?? 0, offset, at, key, envelope, size: line.length };
      }),
    );
    lots.forEach(({ topic }, place) => this.#onPublished(topic.name, published[place] ?? []));
    return published.map((records) => records.map(({ partition, offset }) => ({ partition, offset })));
  }
}

/**
 * Returns the ids of the target partitions in ascending order, with their message counts. For each message, `slots` has
 * the index of its partition in `ids` (from 1), and `places` its index among that partition's messages (from 0).
 */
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
  for (const message of messages) {
    const line = encodeMessage(message);
    let lot = all.at(-1);
    if (!lot || lot.size + line.length > MAX_STATEMENT_LENGTH)
      all.push((lot = { topic, partitions: [], messages: [], size: 0 }));
    lot.messages.push({ message: copyJson(message) as Message, line });
    lot.partitions.push(partitionForKey(message.key, partitions));
    lot.size += line.length;
  }
  return all;
}

/** Formats a PostgreSQL array literal directly, since the driver would inspect each element to build one. */
function arrayLiteral(numbers: (number | 'null')[]): string {
  return `{${numbers.join(',')}}`;
}
