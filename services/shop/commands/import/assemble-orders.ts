import { formatNumber } from '@tradewind/cli/index.ts';
import { quantity as units } from '@tradewind/contracts/ids.ts';
import { formatMoney } from '@tradewind/messages/format-money.ts';
import { MAX_AMOUNT, type Money } from '@tradewind/messages/money.ts';
import { MAX_LINES } from '@tradewind/orders/domain/order.ts';
import { formatGroupedMoney } from '../amount.ts';
import { platformId } from '../platform-id.ts';
import { problem, type Problem } from './problem.ts';
import { RowDoubts } from './row-doubts.ts';
import type { OrderRow } from './rows/identify-rows.ts';
import type { Row } from './rows/parse-row.ts';

/** A customer or product: its id on the platform, and what it is called. */
export interface Named {
  id: string;
  name: string;
}

export interface PastOrderLine {
  product: Named;
  /** The product that this is in another size, or at another price where an order has it at several: the platform knows one line a product. */
  variantOf?: string;
  quantity: number;
  unitPrice: Money;
}

export interface PastOrder {
  orderId: string;
  /** The shop's own id. */
  name: string;
  customer: Named;
  /** Epoch milliseconds. */
  placedAt: number;
  lines: PastOrderLine[];
  /** As the file has it. */
  total: Money;
  /** Whether it was cancelled, or has what was returned. */
  isUndone: boolean;
  /** Whether the file names no customer. */
  isGuest: boolean;
  /** Whether neither the file nor the user says for certain which currency it is in. */
  isCurrencyAssumed: boolean;
}

/** What the platform charges for these lines, in minor units. */
export function amountOf(lines: PastOrderLine[]): number {
  return lines.reduce((sum, { quantity, unitPrice }) => sum + quantity * unitPrice.amount, 0);
}

export interface RowError extends Problem {
  line: number;
  /** Further rows of the same order with the same cause. */
  more?: number;
}

/** Rows of the file that belong together. */
export interface OrderBatch {
  line: number;
  rows: number;
  bytes: number;
  /** Undefined where a row is in error: an order lacking a line would be another order. */
  order: PastOrder | undefined;
  failures: RowError[];
  /** Rows that are not placed; `failures` tells of them. */
  skipped: number;
  /** Rows that were left out as chosen. */
  leftOut: number;
}

/** A row, what is wrong with it, or that it is left out; `told` where nobody has chosen that. */
export type JudgedRow = Row | Problem | { told: Problem | undefined };

/** What becomes of an order with more products than the platform takes. */
export type ManyProducts = 'split' | 'skip';

/** What the platform takes in one order. */
export interface OrderLimits {
  manyProducts?: ManyProducts | undefined;
  /** The largest total in minor units, where the platform is taken not to accept all amounts. */
  largestTotal?: number | undefined;
}

/** An order with more is none. */
const MOST_PRODUCTS = 10_000;
/** Rows of one order that are reported one by one. */
const MAX_ROW_ERRORS = 1_000;

/**
 * Puts rows that stand together and are of the same order into orders, one at a time. A row whose order cannot be told may be one
 * of the order in front of it or of the one behind: neither is placed, since it might lack a line permanently.
 */
export async function* assembleOrders(
  rows: AsyncIterable<OrderRow>,
  judge: (row: OrderRow) => JudgedRow,
  limits: OrderLimits = {},
): AsyncGenerator<OrderBatch> {
  let gathering: OrderAssembler | undefined;
  for await (const row of rows) {
    if (gathering?.order !== row.order) {
      if (gathering) yield* gathering.batches(limits);
      gathering = new OrderAssembler(row);
    }
    gathering.add(row, judge(row));
  }
  if (gathering) yield* gathering.batches(limits);
}

class OrderAssembler {
  readonly order: string;
  readonly #batch: OrderBatch;
  /** What was sold, and what was undone. */
  readonly #orders = new Map<boolean, PastOrder>();
  readonly #lines = { sold: new OrderLines(), undone: new OrderLines() };
  readonly #doubts = new RowDoubts();
  #isWhole = true;

  constructor({ order, line, bytes }: OrderRow) {
    this.order = order;
    this.#batch = { line, rows: 0, bytes, order: undefined, failures: [], skipped: 0, leftOut: 0 };
  }

  add(row: OrderRow, judged: JudgedRow): void {
    const { line, bytes, stray } = row;
    if (stray !== undefined)
      this.#fail(line, problem('order <> may begin with line <>, which is in error', this.order, stray));
    if (this.#batch.rows === this.#batch.leftOut) this.#batch.line = line;
    this.#batch.rows += 1;
    this.#batch.bytes = bytes;
    if ('told' in judged) return this.#omit(line, judged.told);
    const wrong = 'cause' in judged ? judged : (this.#doubt(row, judged) ?? this.#take(judged));
    if (wrong !== undefined) this.#fail(line, row.fields.orderId === '' ? this.#withOrderAbove(wrong) : wrong);
  }

  /** The order, and what was undone apart. */
  batches({ manyProducts, largestTotal = MAX_AMOUNT }: OrderLimits): OrderBatch[] {
    const { rows, line, skipped, leftOut } = this.#batch;
    const [sold, undone] = [this.#orders.get(false), this.#orders.get(true)];
    const orders = [sold, sold && undone ? rename(undone, `${undone.name}.cancelled`) : undone].filter(
      (order) => order !== undefined,
    );
    const broken = { ...this.#batch, skipped: rows - leftOut };
    if (!this.#isWhole) return [broken];
    if (manyProducts === 'skip' && orders.some(({ lines }) => lines.length > MAX_LINES))
      return [{ ...this.#batch, leftOut: rows - skipped }];
    const [beyond] = orders.flatMap(splitOrder).flatMap((part) => checkLimits(part, largestTotal) ?? []);
    if (beyond) return [{ ...broken, failures: [...broken.failures, { line, ...beyond }] }];
    const [order, ...more] = orders;
    const rest = { failures: [], rows: 1, skipped: 0, leftOut: 0 };
    return [
      { ...this.#batch, order, rows: rows - more.length },
      ...more.map((each) => ({ ...this.#batch, ...rest, order: each })),
    ];
  }

  #omit(line: number, told: Problem | undefined): void {
    this.#batch[told ? 'skipped' : 'leftOut'] += 1;
    if (told) this.#report(line, told);
  }

  /** A row without an id takes an order with it that has no fault of its own. */
  #withOrderAbove(wrong: Problem): Problem {
    if (!this.#isWhole || this.#orders.size === 0) return wrong;
    const { reason } = problem('order <> may end with it, and is not placed', this.order);
    return { ...wrong, reason: `${wrong.reason}; ${reason}` };
  }

  #fail(line: number, wrong: Problem): void {
    this.#isWhole = false;
    this.#report(line, wrong);
  }

  #report(line: number, said: Problem): void {
    const { failures } = this.#batch;
    const same = failures.length < MAX_ROW_ERRORS ? undefined : failures.find(({ cause }) => cause === said.cause);
    if (same) same.more = (same.more ?? 0) + 1;
    else failures.push({ line, ...said });
  }

  #doubt(row: OrderRow, { isUndone }: Row): Problem | undefined {
    return this.#isWhole ? this.#doubts.find(row, isUndone) : undefined;
  }

  #take(row: Row): Problem | undefined {
    const { orderId, customerId, unitPrice, total, isUndone } = row;
    const order = this.#orders.get(isUndone) ?? this.#begin(row);
    const { customer, total: sum } = order;
    if (customerId !== '' && customer.name !== customerId)
      return problem(
        'order <> is of customer <> on line <>, and of <> here',
        orderId,
        customer.name,
        this.#batch.line,
        customerId,
      );
    if (sum.currency !== unitPrice.currency)
      return problem(
        `order <> is in ${sum.currency} on line <>, and in ${unitPrice.currency} here`,
        orderId,
        this.#batch.line,
      );
    sum.amount += total;
    if (this.#isWhole) this.#lines[isUndone ? 'undone' : 'sold'].add(row);
    return order.lines.length > MOST_PRODUCTS
      ? problem(`order <> has more than ${formatNumber(MOST_PRODUCTS)} products; is orderId another column?`, orderId)
      : undefined;
  }

  #begin({ orderId: name, customerId, placedAt, unitPrice, isUndone, isCurrencyAssumed }: Row): PastOrder {
    const isGuest = customerId === '';
    const customer = toNamed(isGuest ? `guest.${name}` : customerId);
    const total = { amount: 0, currency: unitPrice.currency };
    const { all: lines } = this.#lines[isUndone ? 'undone' : 'sold'];
    const said = { customer, placedAt, isUndone, isGuest, isCurrencyAssumed };
    const order = { orderId: platformId(name), name, lines, total, ...said };
    this.#orders.set(isUndone, order);
    return order;
  }
}

function toNamed(name: string): Named {
  return { id: platformId(name), name };
}

function rename(order: PastOrder, name: string): PastOrder {
  return { ...order, name, orderId: platformId(name) };
}

/** Why the platform would refuse a part of an order. */
function checkLimits({ name, lines, total: { currency } }: PastOrder, largest: number): Problem | undefined {
  const many = lines.find(({ quantity }) => !units.safeParse(quantity).success);
  if (many)
    return problem('order <> has more than 10,000 pieces of <>; make several orders of it', name, many.product.name);
  if (amountOf(lines) <= largest) return undefined;
  const cure =
    largest < MAX_AMOUNT ? 'set LARGE_AMOUNTS=true for the platform, and for the dry run' : 'make several orders of it';
  return problem(`order <> costs more than ${formatGroupedMoney({ amount: largest, currency })}; ${cure}`, name);
}

/** The orders that the platform gets for one of the file. The first part keeps the id. */
export function splitOrder(order: PastOrder): PastOrder[] {
  if (order.lines.length <= MAX_LINES) return [order];
  return Array.from({ length: Math.ceil(order.lines.length / MAX_LINES) }, (_, part) => {
    const lines = order.lines.slice(part * MAX_LINES, (part + 1) * MAX_LINES);
    const amount = amountOf(lines);
    const name = part === 0 ? order.name : `${order.name}.${part + 1}`;
    return { ...rename(order, name), lines, total: { ...order.total, amount } };
  });
}

/** Lines of an order: a product that stands twice is added up, unless its price differs. */
class OrderLines {
  readonly all: PastOrderLine[] = [];
  readonly #byPrice = new Map<string, PastOrderLine>();
  readonly #products = new Set<string>();

  add(row: Row): void {
    const { quantity, unitPrice } = row;
    const variant = row.variant && ` (${row.variant})`;
    const [productId, productName] = [row.productId + variant, row.productName + variant];
    const [id, variantOf] = [platformId(productId), platformId(row.productId)];
    const key = `${id} ${unitPrice.amount}`;
    const same = this.#byPrice.get(key);
    if (same) {
      same.quantity += quantity;
      return;
    }
    const price = formatMoney(unitPrice);
    const line = this.#products.has(id)
      ? {
          product: { id: platformId(`${productId}.at-${price.slice(4)}`), name: `${productName} at ${price}` },
          variantOf,
        }
      : { product: { id, name: productName }, ...(variant && { variantOf }) };
    this.#products.add(id);
    const added = { ...line, quantity, unitPrice };
    this.#byPrice.set(key, added);
    this.all.push(added);
  }
}
