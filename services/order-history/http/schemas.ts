import { cancelReason } from '@tradewind/contracts/saga-events.ts';
import { customerId, orderId, productId, quantity } from '@tradewind/contracts/ids.ts';
import { money, z } from 'tradewind';
import { orderStatuses, sagaStates, type OrderView } from '../domain/order-view.ts';

const instant = z.iso.datetime();
const version = z.int().min(1).meta({ description: "Events in the order's stream that this view shows." });
export const orderStatusSchema = z.enum(orderStatuses);

export const orderSchema = z
  .strictObject({
    orderId,
    customerId,
    status: orderStatusSchema,
    saga: z
      .enum(sagaStates)
      .optional()
      .meta({ description: 'State of the saga behind the order; absent until it starts.' }),
    lines: z.array(z.strictObject({ productId, quantity, unitPrice: money })),
    total: money,
    reason: cancelReason.optional().meta({
      description: "Why it was cancelled. An operator's request is `requested-by-customer` too, with a `detail`.",
    }),
    detail: z.string().optional(),
    placedAt: instant,
    settledAt: instant.optional().meta({ description: 'When it was confirmed or cancelled.' }),
    version,
    updatedAt: instant,
  })
  .meta({ id: 'Order' });

export const orderPageSchema = z
  .strictObject({
    items: z.array(orderSchema),
    nextCursor: z.string().optional().meta({ description: 'For the next page; absent on the last.' }),
  })
  .meta({ id: 'OrderPage' });

export const auditTrailSchema = z
  .strictObject({
    orderId,
    items: z.array(
      z.strictObject({
        time: instant,
        event: z.string(),
        type: z.string(),
        summary: z.string(),
        stream: z.string(),
        version: z.int().min(1),
        id: z.string(),
        causation: z.string().meta({ description: 'Id of the message or request that caused it.' }),
        actor: z.string().meta({
          description:
            'Who caused it: `customer:ID`, `operator:ID`, `service:NAME`, or `unknown`. Customers read `operator:staff` for every operator.',
        }),
      }),
    ),
  })
  .meta({ id: 'AuditTrail' });

const countsOf = <Name extends string>(names: readonly [Name, ...Name[]]) => z.record(z.enum(names), z.int().min(0));
export const countsSchema = z
  .strictObject({ orders: countsOf(orderStatuses), sagas: countsOf(sagaStates) })
  .meta({ id: 'OrderCounts' });

export function toOrderBody({ placedAt, settledAt, updatedAt, ...rest }: OrderView): z.infer<typeof orderSchema> {
  return {
    ...rest,
    placedAt: toRfc3339(placedAt),
    ...(settledAt !== undefined && { settledAt: toRfc3339(settledAt) }),
    updatedAt: toRfc3339(updatedAt),
  };
}

export function toRfc3339(ms: number): string {
  return new Date(ms).toISOString();
}
