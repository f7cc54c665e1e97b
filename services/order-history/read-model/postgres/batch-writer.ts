import { storeErrors } from '@tradewind/event-store/port.ts';
import type { AuditChunk, Changes, OrderChange, OrderPart } from '../../domain/changes.ts';
import { streamKinds } from '../../domain/order-stream.ts';
import type { Advance } from '../projection.ts';
import type { Database } from './database.ts';
import { applySql, type Schema } from './statements.ts';

/** The changes of a batch of one partition, and its new position. */
export interface ChangeBatch {
  changes: Changes;
  advance: Advance;
}

type WriteResult = PromiseSettledResult<boolean>;

export function weighBatch({ changes }: ChangeBatch): number {
  return changes.orders.length + changes.audit.length;
}

/**
 * Creates a function that writes batches, each atomically. If a partition's stored offset has moved meanwhile, its
 * batch writes nothing and has the result false.
 */
export function createBatchWriter(
  query: Database['query'],
  schema: Schema,
): (batches: ChangeBatch[]) => Promise<WriteResult[]> {
  const statement = { name: `apply-${schema}`, text: applySql(schema) };

  const write = async (batches: ChangeBatch[]): Promise<WriteResult[]> => {
    try {
      const rows = await query<{ n: number }>(statement, toStatementParameters(batches));
      const moved = new Set(rows.map(({ n }) => n));
      return batches.map((_, at) => ({ status: 'fulfilled', value: moved.has(at + 1) }));
    } catch (reason) {
      if (batches.length === 1 || storeErrors.is(reason, 'store-unavailable'))
        return batches.map(() => ({ status: 'rejected', reason }));
      return inTurn(batches.map((each) => [each]));
    }
  };

  /** Writes groups of batches one after another, so that a batch that the server refuses does not fail the others. */
  const inTurn = async (parts: ChangeBatch[][]): Promise<WriteResult[]> => {
    const outcomes: WriteResult[] = [];
    for (const part of parts) outcomes.push(...(await write(part)));
    return outcomes;
  };

  return (batches) => inTurn(splitByConflict(batches));
}

/**
 * Splits batches that share an order or a partition into separate statements, since a statement can change a row only
 * once.
 */
function splitByConflict(batches: ChangeBatch[]): ChangeBatch[][] {
  const parts: ChangeBatch[][] = [];
  let taken = new Set<string>();
  for (const batch of batches) {
    const { topic, partition } = batch.advance;
    const keys = [`at ${topic}/${partition}`, ...batch.changes.orders.map(({ orderId }) => orderId)];
    if (parts.length === 0 || keys.some((key) => taken.has(key))) {
      parts.push([]);
      taken = new Set();
    }
    parts.at(-1)?.push(batch);
    for (const key of keys) taken.add(key);
  }
  return parts;
}

/**
 * Builds the statement's parameters with sorted rows, so that two consumers whose batches share orders cannot deadlock.
 */
function toStatementParameters(batches: ChangeBatch[]): unknown[] {
  const advances = batches.map(({ advance }) => advance);
  const orders = batches.flatMap(({ changes }, at) => changes.orders.map((change) => toOrderRow(change, at + 1)));
  return [
    advances.map(({ topic }) => topic),
    advances.map(({ partition }) => partition),
    advances.map(({ from }) => from ?? null),
    advances.map(({ next }) => next),
    toJsonRows(orders.sort((a, b) => (a.order_id < b.order_id ? -1 : 1))),
    toJsonRows(batches.flatMap(({ changes }, at) => changes.audit.map((chunk) => toAuditRow(chunk, at + 1)))),
    toJsonRows(batches.flatMap(({ changes }, at) => toTallyRows(changes, at + 1))),
  ];
}

/** Builds an order's row. Unchanged columns are null, and the statement keeps their stored values. */
function toOrderRow({ orderId, order, saga, updatedAt }: OrderChange, n: number) {
  return {
    n,
    order_id: orderId,
    updated_at: updatedAt,
    ...(order && toOrderPartColumns(order)),
    ...(saga && { saga: saga.state, saga_version: saga.version }),
  };
}

function toOrderPartColumns({ version, status, placed, settled }: OrderPart): object {
  return {
    version,
    status,
    ...(placed && {
      customer_id: placed.customerId,
      lines: placed.lines,
      amount: placed.total.amount,
      currency: placed.total.currency,
      placed_at: placed.at,
    }),
    ...(settled && { settled_at: settled.at, reason: settled.reason, detail: settled.detail }),
  };
}

function toAuditRow({ orderId, kind, first, last, entries }: AuditChunk, n: number) {
  return { n, order_id: orderId, kind: streamKinds.indexOf(kind), first_version: first, last_version: last, entries };
}

function toTallyRows({ tally }: Changes, n: number) {
  return Object.entries(tally)
    .filter(([, by]) => by !== 0)
    .map(([name, count]) => ({ n, name, count }));
}

/** Serialises rows as JSON, or as null if there are none, which costs PostgreSQL nothing. */
function toJsonRows(of: object[]): string | null {
  return of.length > 0 ? JSON.stringify(of) : null;
}
