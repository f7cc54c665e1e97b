import { apiPath, refusalFrom, type OperatorApi } from '@tradewind/cli/index.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { readableId } from '@tradewind/messages/readable-id.ts';
import { platformId } from './platform-id.ts';
import type { Named, PastOrder } from './assemble-orders.ts';
import { problem, type Problem } from './problem.ts';

/** An order as the platform has it. */
export interface PlacedOrder {
  customerId: string;
  lines: { productId: string; quantity: number }[];
  total: Money;
  status: string;
  reason?: string;
  saga?: string;
}

/**
 * Fetches the order that the platform has under an id, if any.
 * @param version the version to wait for, if the platform must have the order.
 * @throws Refused
 */
export async function fetchPlacedOrder(
  api: OperatorApi,
  orderId: string,
  version?: number,
): Promise<PlacedOrder | undefined> {
  const query = version === undefined ? '' : `?minVersion=${version}`;
  const reply = await api.send({ method: 'GET', path: apiPath`/orders/${orderId}` + query });
  if (reply.status === 404) return undefined;
  if (reply.status !== 200) throw refusalFrom(reply);
  return reply.body as PlacedOrder;
}

/**
 * Describes how an existing order differs from the one in the file; undefined if they are the same. Its prices may be
 * of another day.
 */
export function describeDifference(
  there: Pick<PlacedOrder, 'customerId' | 'lines' | 'total'>,
  { name, customer, lines, total }: PastOrder,
): Problem | undefined {
  const accounts = [customer.id, accountId(customer, total.currency)];
  if (!accounts.includes(there.customerId))
    return problem('order <> is there already, of customer <>', name, readableId(there.customerId));
  if (there.total.currency !== total.currency)
    return problem(`order <> is there already, in ${there.total.currency} instead of ${total.currency}`, name);
  const variants = new Map(lines.map(({ product, variantOf }) => [product.id, variantOf ?? product.id]));
  const placed = countPieces(
    there.lines.map(({ productId, quantity }) => [variants.get(productId) ?? productId, quantity]),
  );
  const wanted = countPieces(lines.map(({ product, variantOf, quantity }) => [variantOf ?? product.id, quantity]));
  const same = placed.size === wanted.size && [...wanted].every(([id, pieces]) => placed.get(id) === pieces);
  return same ? undefined : problem('order <> is there already, with other lines', name);
}

function countPieces(lines: [string, number][]): Map<string, number> {
  const pieces = new Map<string, number>();
  for (const [id, quantity] of lines) pieces.set(id, (pieces.get(id) ?? 0) + quantity);
  return pieces;
}

/** Returns the id of a customer's separate account for orders in another currency than their credit's. */
export function accountId({ name }: Named, currency: string): string {
  return platformId(`${name}.${currency}`);
}
