import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import type { ProjectedStream } from '../../domain/changes.ts';
import type { OrderStatus, SagaState } from '../../domain/order-view.ts';
import { streamKey, streamKinds, type OrderStream } from '../../domain/order-stream.ts';
import { readModelErrors } from '../errors.ts';
import type { Projection } from '../projection.ts';
import { createBatchWriter, weighBatch, type ChangeBatch } from './batch-writer.ts';
import type { Database } from './database.ts';
import { projectedStreamsSql, type Schema } from './statements.ts';

interface ProjectedStreamRow {
  order_id: string;
  /** The stream's kind; null for a row of the table `orders`. */
  kind: number | null;
  version: number | null;
  status: OrderStatus | null;
  placed_at: number | null;
  saga: SagaState | null;
  saga_version: number | null;
}

/** Most streams read, or rows written, by one statement, unless a single call has more. */
const MAX_BATCH_WEIGHT = 20_000;

/** Creates the generation in `schema`. Calls of several partitions at the same time share a round trip. */
export function postgresProjection({ query }: Pick<Database, 'query'>, schema: Schema): Projection {
  const held = { name: `held-${schema}`, text: projectedStreamsSql(schema) };

  const holding = async (strands: OrderStream[]): Promise<Map<string, ProjectedStream>> => {
    const orders = new Set(strands.filter(isOrderOrSaga).map(({ orderId }) => orderId));
    const others = strands.filter((strand) => !isOrderOrSaga(strand));
    const found = new Map<string, ProjectedStream>();
    const rows = await query<ProjectedStreamRow & Record<string, unknown>>(held, [
      [...orders],
      others.map(({ orderId }) => orderId),
      others.map(({ kind }) => streamKinds.indexOf(kind)),
    ]);
    for (const row of rows) addProjectedStreams(found, row);
    return found;
  };

  /**
   * Merges concurrent reads of stream states into one query. Each caller gets the streams of all callers, which is
   * harmless: a partition's batch looks up only its own streams.
   */
  const asking = new Batcher<OrderStream[], Map<string, ProjectedStream>>({
    send: async (calls) => {
      const found = await holding(calls.flat());
      return calls.map(() => found);
    },
    weigh: (strands) => strands.length,
    maxWeight: MAX_BATCH_WEIGHT,
  });
  const applying = new Batcher<ChangeBatch, PromiseSettledResult<boolean>>({
    send: createBatchWriter(query, schema),
    weigh: weighBatch,
    maxWeight: MAX_BATCH_WEIGHT,
  });

  return {
    async position(topic, partition) {
      const rows = await query<{ next: number }>(
        `select next from ${schema}.positions where topic = $1 and partition = $2`,
        [topic, partition],
      );
      return rows[0]?.next;
    },

    projectedStreams: async (strands) => (strands.length > 0 ? asking.add(strands) : new Map()),

    async apply(changes, advance) {
      const outcome = await applying.add({ changes, advance });
      if (outcome.status === 'rejected') throw outcome.reason;
      if (!outcome.value)
        throw readModelErrors.error(
          'position-moved',
          `${advance.topic}/${advance.partition} is not at ${advance.from}`,
        );
    },
  };
}

function isOrderOrSaga({ kind }: OrderStream): boolean {
  return kind === 'order' || kind === 'saga';
}

function addProjectedStreams(
  found: Map<string, ProjectedStream>,
  { order_id: orderId, kind: index, version, status, placed_at, saga, saga_version }: ProjectedStreamRow,
): void {
  if (index === null) {
    if (version !== null && status)
      found.set(streamKey({ kind: 'order', orderId }), {
        version,
        status,
        ...(placed_at !== null && { placedAt: placed_at }),
      });
    if (saga_version !== null && saga) found.set(streamKey({ kind: 'saga', orderId }), { version: saga_version, saga });
    return;
  }
  const kind = streamKinds[index];
  if (kind && version !== null) found.set(streamKey({ kind, orderId }), { version });
}
