import { formatNumber } from '@tradewind/cli/index.ts';
import { quantity as units } from '@tradewind/contracts/ids.ts';
import { formatMoney } from '@tradewind/messages/format-money.ts';
import { MAX_AMOUNT, type Money } from '@tradewind/messages/money.ts';
import { MAX_LINES } from '@tradewind/orders/domain/order.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import { platformId } from './platform-id.ts';
import { problem, type Problem } from './problem.ts';
import { SuspectRows } from './suspect-rows.ts';
import type { OrderRow } from './rows/identify-rows.ts';
import type { Row } from './rows/parse-row.ts';

/** A customer or product, with its id on the platform and its name. */
export interface Named {
  id: string;
  name: string;
}

export interface PastOrderLine {
  product: Named;
  /**
   * The base product, if this line is another size of it, or has another price in the same order. The platform allows
   * only one line for each product.
   */
  variantOf?: string;
  quantity: number;
  unitPrice: Money;
}

export interface PastOrder {
  orderId: string;
  /** The order's id in the exporting shop. */
  name: string;
  customer: Named;
  /** When the order was placed, in epoch milliseconds. */
  placedAt: number;
  lines: PastOrderLine[];
  /** The order's total according to the file. */
  total: Money;
  /** Whether the order was cancelled, or consists of returned lines. */
  isUndone: boolean;
  /** Whether the file names no customer. */
  isGuest: boolean;
  /** Whether the currency is a guess, because neither the file nor the user states it. */
  isCurrencyAssumed: boolean;
}

/** Returns the amount that the platform charges for these lines, in minor units. */
export function amountOf(lines: PastOrderLine[]): number {
  return lines.reduce((sum, { quantity, unitPrice }) => sum + quantity * unitPrice.amount, 0);
}

export interface RowError extends Problem {
  line: number;
  /** The number of further rows of the same order that have the same error. */
  more?: number;
}

/** The rows of the file that make up one order, with their errors. */
export interface OrderBatch {
  line: number;
  rows: number;
  bytes: number;
  /**
   * The order; undefined if any row has an error, since an order without one of its lines would be a different order.
   */
  order: PastOrder | undefined;
  failures: RowError[];
  /** The number of rows that are not placed because of the errors in `failures`. */
  skipped: number;
  /** The number of rows that were left out because a flag asked for that. */
  leftOut: number;
}

/**
 * The result of judging a row: parsed, in error, or skipped. A skipped row has a warning in `told`, unless a
 * command-line flag asked to skip it.
 */
export type JudgedRow = Row | Problem | { told: Problem | undefined };

/** How to treat an order with more products than the platform accepts. */
export type ManyProducts = 'split' | 'skip';

/** The platform's limits on one order. */
export interface OrderLimits {
  manyProducts?: ManyProducts | undefined;
}

/** An order with more products than this is refused as implausible. */
const MOST_PRODUCTS = 10_000;
/** The most row errors of one order that are reported one by one. */
const MAX_ROW_ERRORS = 1_000;

/**
 * Groups adjacent rows of the same order into orders, one at a time. A row without a readable order id may belong to
 * the order before or after it, so neither is placed: it might lack a line permanently.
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
  /** The sold part and the cancelled or returned part of the order, keyed by `isUndone`. */
  readonly #orders = new Map<boolean, PastOrder>();
  readonly #lines = { sold: new OrderLines(), undone: new OrderLines() };
  readonly #suspects = new SuspectRows();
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
    const wrong = 'cause' in judged ? judged : (this.#findSuspect(row, judged) ?? this.#take(judged));
    if (wrong !== undefined) this.#fail(line, row.fields.orderId === '' ? this.#withOrderAbove(wrong) : wrong);
  }

  /** Returns the batches for this order, with its cancelled or returned lines as a separate order. */
  batches({ manyProducts }: OrderLimits): OrderBatch[] {
    const { rows, line, skipped, leftOut } = this.#batch;
    const [sold, undone] = [this.#orders.get(false), this.#orders.get(true)];
    const orders = [sold, sold && undone ? rename(undone, `${undone.name}.cancelled`) : undone].filter(
      (order) => order !== undefined,
    );
    const broken = { ...this.#batch, skipped: rows - leftOut };
    if (!this.#isWhole) return [broken];
    if (manyProducts === 'skip' && orders.some(({ lines }) => lines.length > MAX_LINES))
      return [{ ...this.#batch, leftOut: rows - skipped }];
    const [beyond] = orders.flatMap(splitOrder).flatMap((part) => checkLimits(part) ?? []);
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

  /**
   * Adds to the error of a row without an order id that the order above is not placed either, since the row may be that
   * order's last line.
   */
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

  #findSuspect(row: OrderRow, { isUndone }: Row): Problem | undefined {
    return this.#isWhole ? this.#suspects.find(row, isUndone) : undefined;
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

/** Returns why the platform would refuse a part of an order, if it would. */
function checkLimits({ name, lines, total: { currency } }: PastOrder): Problem | undefined {
  const many = lines.find(({ quantity }) => !units.safeParse(quantity).success);
  if (many)
    return problem('order <> has more than 10,000 pieces of <>; make several orders of it', name, many.product.name);
  if (amountOf(lines) <= MAX_AMOUNT) return undefined;
  return problem(
    `order <> costs more than ${formatGroupedMoney({ amount: MAX_AMOUNT, currency })}; make several orders of it`,
    name,
  );
}

/** Splits an order into parts that fit the platform's limit on products. The first part keeps the id. */
export function splitOrder(order: PastOrder): PastOrder[] {
  if (order.lines.length <= MAX_LINES) return [order];
  return Array.from({ length: Math.ceil(order.lines.length / MAX_LINES) }, (_, part) => {
    const lines = order.lines.slice(part * MAX_LINES, (part + 1) * MAX_LINES);
    const amount = amountOf(lines);
    const name = part === 0 ? order.name : `${order.name}.${part + 1}`;
    return { ...rename(order, name), lines, total: { ...order.total, amount } };
  });
}

/** Collects the lines of an order. A product that occurs twice is added up, unless its price differs. */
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
