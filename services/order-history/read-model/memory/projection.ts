import type {
  AuditChunk,
  Changes,
  ProjectedStreams,
  ProjectedStream,
  OrderChange,
  OrderPart,
  Tally,
} from '../../domain/changes.ts';
import { orderStatuses, sagaStates, type OrderView, type SagaState } from '../../domain/order-view.ts';
import { streamKey, type OrderStream } from '../../domain/order-stream.ts';
import { readModelErrors } from '../errors.ts';
import type { Advance, Counts, Position, Projection } from '../projection.ts';

interface OrderRecord {
  order?: OrderPart;
  saga?: SagaState;
  updatedAt: number;
}

/** One generation of the read model in memory. */
export class MemoryProjection implements Projection {
  readonly positions = new Map<string, Position>();
  /** The number of batches that were written. */
  applyCount = 0;
  // These fields have no `#`, so that the simulation's backups see them.
  private readonly rows = new Map<string, OrderRecord>();
  private readonly strands = new Map<string, ProjectedStream>();
  private readonly trails = new Map<string, AuditChunk[]>();
  private readonly tally: Tally = {};

  position(topic: string, partition: number): Promise<number | undefined> {
    return Promise.resolve(this.positions.get(`${topic}/${partition}`)?.next);
  }

  projectedStreams(strands: OrderStream[]): Promise<ProjectedStreams> {
    const held = new Map<string, ProjectedStream>();
    for (const key of strands.map(streamKey)) {
      const strand = this.strands.get(key);
      if (strand) held.set(key, strand);
    }
    return Promise.resolve(held);
  }

  apply(changes: Changes, { topic, partition, from, next }: Advance): Promise<void> {
    const key = `${topic}/${partition}`;
    if (this.positions.get(key)?.next !== from)
      return Promise.reject(readModelErrors.error('position-moved', `${key} is not at ${from}`));
    if (
      changes.audit.some((chunk) =>
        this.audit(chunk.orderId).some(({ kind, first }) => kind === chunk.kind && first === chunk.first),
      )
    )
      return Promise.reject(new Error(`${key}: a place in an audit trail is taken`));
    this.applyCount += 1;
    this.positions.set(key, { topic, partition, next });
    for (const change of changes.orders) this.#change(change);
    for (const chunk of changes.audit) this.#record(chunk);
    for (const [name, by] of Object.entries(changes.tally) as [keyof Tally, number][])
      this.tally[name] = (this.tally[name] ?? 0) + by;
    return Promise.resolve();
  }

  /** Positions by topic and partition. */
  listPositions(): Position[] {
    return [...this.positions.values()].sort((a, b) => compare(a.topic, b.topic) || a.partition - b.partition);
  }

  /** Returns everything stored for each order, as text that does not depend on how the events were batched. */
  contents(): Map<string, string> {
    const ids = [...this.rows.keys(), ...this.trails.keys()];
    return new Map(
      ids.map((id) => {
        const { order, saga, updatedAt } = this.rows.get(id) ?? {};
        return [
          id,
          JSON.stringify([
            order?.version,
            order?.status,
            order?.placed,
            order?.settled,
            saga,
            updatedAt,
            serializeTrail(this.audit(id)),
          ]),
        ];
      }),
    );
  }

  /** Counts the entries of all audit trails. */
  entries(): number {
    return [...this.trails.values()].flat().reduce((sum, { entries }) => sum + entries.length, 0);
  }

  order(orderId: string): OrderView | undefined {
    const row = this.rows.get(orderId);
    return row && toOrderView(orderId, row);
  }

  orders(): OrderView[] {
    return [...this.rows].flatMap(([orderId, row]) => toOrderView(orderId, row) ?? []);
  }

  audit(orderId: string): AuditChunk[] {
    return this.trails.get(orderId) ?? [];
  }

  counts(): Counts {
    return {
      orders: readTally(orderStatuses, (status) => this.tally[`order:${status}`]),
      sagas: readTally(sagaStates, (state) => this.tally[`saga:${state}`]),
    };
  }

  #change({ orderId, order, saga, updatedAt }: OrderChange): void {
    const row = this.rows.get(orderId);
    this.rows.set(orderId, {
      ...row,
      ...(order && { order: { ...row?.order, ...order } }),
      ...(saga && { saga: saga.state }),
      updatedAt: Math.max(updatedAt, row?.updatedAt ?? 0),
    });
    if (order) this.strands.set(streamKey({ kind: 'order', orderId }), toProjectedOrder({ ...row?.order, ...order }));
    if (saga) this.strands.set(streamKey({ kind: 'saga', orderId }), { version: saga.version, saga: saga.state });
  }

  #record(chunk: AuditChunk): void {
    this.trails.set(chunk.orderId, [...this.audit(chunk.orderId), chunk]);
    if (chunk.kind !== 'order' && chunk.kind !== 'saga') this.strands.set(streamKey(chunk), { version: chunk.last });
  }
}

function toProjectedOrder({ version, status, placed }: OrderPart): ProjectedStream {
  return { version, status, ...(placed && { placedAt: placed.at }) };
}

/** Builds an order's view, once its `OrderPlaced` is folded. Events of its saga may be folded before. */
function toOrderView(orderId: string, { order, saga, updatedAt }: OrderRecord): OrderView | undefined {
  if (!order?.placed) return undefined;
  const { placed, settled, status, version } = order;
  return {
    orderId,
    customerId: placed.customerId,
    status,
    ...(saga && { saga }),
    lines: placed.lines,
    total: placed.total,
    ...(settled?.reason && { reason: settled.reason }),
    ...(settled?.detail && { detail: settled.detail }),
    placedAt: placed.at,
    ...(settled && { settledAt: settled.at }),
    version,
    updatedAt,
  };
}

function serializeTrail(chunks: AuditChunk[]): string[] {
  return chunks.flatMap(({ kind, entries }) => entries.map((entry) => `${kind} ${JSON.stringify(entry)}`)).sort();
}

export function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}

function readTally<Name extends string>(
  names: readonly Name[],
  count: (name: Name) => number | undefined,
): Record<Name, number> {
  return Object.fromEntries(names.map((name) => [name, count(name) ?? 0])) as Record<Name, number>;
}
