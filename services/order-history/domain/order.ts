import { customerId, orderId, productId, quantity } from '@tradewind/contracts/ids.ts';
import { cancelReason } from '@tradewind/contracts/saga-events.ts';
import { money, z } from 'tradewind';
import { sagaStates } from './saga-state.ts';

export const orderStatus = z.enum(['placed', 'confirmed', 'cancelled']);
export const sagaState = z.enum(sagaStates);
const instant = z.iso.datetime();

/** An order as its readers see it. */
export const orderSchema = z
  .object({
    orderId,
    customerId,
    status: orderStatus,
    saga: sagaState.optional().meta({ description: 'State of the saga behind the order; absent until it starts.' }),
    lines: z.array(z.object({ productId, quantity, unitPrice: money })),
    total: money,
    reason: cancelReason.optional().meta({
      description: "Why it was cancelled. An operator's request is `requested-by-customer` too, with a `detail`.",
    }),
    detail: z.string().optional(),
    placedAt: instant,
    settledAt: instant.optional().meta({ description: 'When it was confirmed or cancelled.' }),
    version: z.int().min(1).meta({ description: "Events in the order's stream that this view shows." }),
    updatedAt: instant,
  })
  .meta({ id: 'Order' });

/** What is stored of an order. A row has only some fields while it lacks `OrderPlaced`, as after a restore that has lost that. */
export const orderRow = orderSchema.partial().extend({ orderId, updatedAt: instant, sagaVersion: z.int().optional() });

export type OrderRow = z.output<typeof orderRow>;
export type Order = OrderRow & z.output<typeof orderSchema>;

export function isPlaced(row: OrderRow | undefined): row is Order {
  return row?.placedAt !== undefined;
}

/** Returns the row after an event. The clocks of processes differ, so `updatedAt` never goes back. */
export function updated(row: OrderRow | undefined, time: string, changes: Omit<OrderRow, 'updatedAt'>): OrderRow {
  return { ...row, ...changes, updatedAt: row && row.updatedAt > time ? row.updatedAt : time };
}
