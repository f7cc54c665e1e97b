import type { Finding } from '@tradewind/ledger/audit.ts';
import type { LedgerOrder } from '../orders.ts';
import type { Reading } from '../reading.ts';
import type { BookEntry } from '../sources/readers.ts';

const NO_ENTRY = { charges: 0, charged: 0, refunded: 0, foreign: false };

/** Checks that the payment provider's own records equal the store of payments, and no order was charged twice. */
export async function providerBookAgrees({ provider, orders, effects }: Reading): Promise<Finding> {
  for await (const entry of provider.entries()) {
    if (entry.charges > 0) effects.look(entry.orderId, "the provider's book", () => entry.at);
    orders.update(entry.orderId, (order) => addEntry(order, entry));
  }
  const says = "the provider's book agrees, with at most one charge per order";
  return { name: 'provider-book-agrees', kind: 'settled', says, ...orders.check(findProblem) };
}

function addEntry(order: LedgerOrder, { amount: { amount, currency }, charges, refunds }: BookEntry): void {
  const book = (order.book ??= { ...NO_ENTRY });
  book.charges += charges;
  book.charged += amount * charges;
  book.refunded += amount * refunds;
  book.foreign ||= charges > 0 && currency !== order.total.currency;
}

function findProblem({ book = NO_ENTRY, effects, outcome, total }: LedgerOrder): string | undefined {
  if (book.charges > 1) return `was charged ${book.charges} times`;
  if (!outcome) return undefined;
  if (book.charged !== effects.paid) return `the book has a charge of ${book.charged}, the store ${effects.paid}`;
  if (book.refunded !== effects.refunded)
    return `the book has a refund of ${book.refunded}, the store ${effects.refunded}`;
  return book.foreign ? `was not charged in ${total.currency}` : undefined;
}
