import { onceEnded, type OrderInvariant } from '../order-invariant.ts';
import type { LedgerOrder } from '../orders.ts';

/** Checks that the payment provider's own records equal the store of payments, and no order was charged twice. */
export const providerBookAgrees: OrderInvariant = {
  name: 'provider-book-agrees',
  says: "the provider's book agrees, with at most one charge per order",
  ...onceEnded(findProblem),
};

function findProblem({ seen: { book = [] }, effects, outcome, total, lost }: LedgerOrder): string | undefined {
  const sum = (of: (entry: (typeof book)[number]) => number) => book.reduce((all, entry) => all + of(entry), 0);
  const charges = sum((entry) => entry.charges);
  if (charges > 1) return `was charged ${charges} times`;
  if (!outcome) return undefined;
  const charged = sum((entry) => entry.amount.amount * entry.charges);
  const refunded = sum((entry) => entry.amount.amount * entry.refunds);
  if (charged !== effects.paid) return `the book has a charge of ${charged}, the store ${effects.paid}`;
  if (refunded !== effects.refunded) return `the book has a refund of ${refunded}, the store ${effects.refunded}`;
  const isForeign = book.some((entry) => entry.charges > 0 && entry.amount.currency !== total.currency);
  return isForeign && !lost ? `was not charged in ${total.currency}` : undefined;
}
