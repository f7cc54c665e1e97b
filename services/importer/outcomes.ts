import type { Money } from '@tradewind/messages/money.ts';
import { MAX_LINES } from '@tradewind/orders/domain/order.ts';
import type { PastOrder } from './assemble-orders.ts';

/** The outcome of an imported order, or of a part of one. */
export type Outcome =
  | { status: 'confirmed' | 'open' }
  /** The order was cancelled. `reason` is the platform's reason. */
  | { status: 'cancelled'; reason: string; creditLimit: Money };

/** The reason of an order that is cancelled because the file says so. */
export const AS_IN_FILE = 'as-in-file';

/** Orders that were cancelled for one reason. */
export interface Cancellation {
  reason: string;
  orders: number;
  /** The line of the first such order in the file, and its customer's credit limit. */
  line: number;
  creditLimit: Money;
  /** The number of split orders of which another part was confirmed. */
  inPart: number;
}

/** The outcomes of a file's orders, counted. An order that was split counts once. */
export interface OutcomeCounts {
  confirmed: number;
  cancelled: Cancellation[];
  /** The number of orders that were neither confirmed nor cancelled when the import ended. */
  open: number;
  /** The number of orders without a customer. */
  guests: number;
  /** The number of orders that had more products than the platform accepts. */
  parts: number;
}

/** Counts the outcomes of orders, in an import and in its dry run. */
export class Outcomes {
  readonly #counts = { confirmed: 0, open: 0, guests: 0, parts: 0 };
  readonly #cancelled = new Map<string, Cancellation>();

  /**
   * Counts one order.
   * @param parts the outcome of each part of the order; it is confirmed only if all are
   */
  add(order: PastOrder, line: number, parts: Outcome[]): void {
    if (order.isGuest) this.#counts.guests += 1;
    if (order.lines.length > MAX_LINES) this.#counts.parts += 1;
    const cancelled = parts.find((part) => part.status === 'cancelled');
    if (!cancelled) {
      this.#counts[parts.every(({ status }) => status === 'confirmed') ? 'confirmed' : 'open'] += 1;
      return;
    }
    const { creditLimit } = cancelled;
    const reason = order.isUndone ? AS_IN_FILE : cancelled.reason;
    const group = this.#cancelled.get(reason) ?? { reason, orders: 0, line, creditLimit, inPart: 0 };
    if (line < group.line) Object.assign(group, { line, creditLimit });
    group.orders += 1;
    if (parts.some(({ status }) => status === 'confirmed')) group.inPart += 1;
    this.#cancelled.set(reason, group);
  }

  get counts(): OutcomeCounts {
    return { ...this.#counts, cancelled: [...this.#cancelled.values()].sort((one, other) => one.line - other.line) };
  }
}
