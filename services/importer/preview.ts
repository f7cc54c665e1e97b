import { formatMoney } from '@tradewind/messages/format-money.ts';
import { amountOf, splitOrder, type OrderBatch } from './assemble-orders.ts';
import { Forecast, type OpeningBalances } from './forecast.ts';
import { Outcomes, type OutcomeCounts } from './outcomes.ts';
import { ProblemGroups, type ProblemGroup } from './problem-groups.ts';

/** The result of a dry run: what an import would do. */
export interface Preview extends Omit<OutcomeCounts, 'open'> {
  rows: number;
  /** The number of bytes of the file that were read. */
  bytes: number;
  orders: number;
  /**
   * The number of orders whose total would differ from the file's, since a line total is not divisible by its quantity.
   */
  rounded: number;
  /** The sum of all orders in each currency, such as `EUR 12.50`. */
  totals: string[];
  /** The currencies that were guessed, because neither the file nor the user states them. */
  assumedCurrencies: string[];
  /** The times of the first and the last order, if the replay uses times. */
  from?: string;
  to?: string;
  /** How long the replay would take at its speed, in seconds. */
  takes?: number;
  /** The longest pause between two consecutive orders, in seconds at the replay's speed, and the later order's line. */
  longestPause?: { seconds: number; line: number };
  rowsSkipped: number;
  rowsLeftOut: number;
  problems: ProblemGroup[];
}

/** Counts what a dry run would place, and what is wrong with the file. */
export class Previewer {
  readonly #problems = new ProblemGroups();
  readonly #totals = new Map<string, number>();
  readonly #assumedCurrencies = new Set<string>();
  readonly #counts = { rows: 0, bytes: 0, orders: 0, rounded: 0, rowsSkipped: 0, rowsLeftOut: 0 };
  readonly #outcomes = new Outcomes();
  readonly #forecast: Forecast;
  readonly #speed: number;
  #from: number | undefined;
  #to: number | undefined;
  #longestPause = { seconds: 0, line: 0 };

  /** @param speed the factor by which the replay is faster than the original */
  constructor(speed: number, opening: OpeningBalances) {
    this.#forecast = new Forecast(opening);
    this.#speed = speed;
  }

  /**
   * Counts one order's rows.
   * @param batch the next one, in order of time if the replay uses times
   */
  add({ line, rows, bytes, skipped, leftOut, failures, order }: OrderBatch): void {
    this.#counts.rows += rows;
    this.#counts.bytes = bytes;
    this.#counts.rowsSkipped += skipped;
    this.#counts.rowsLeftOut += leftOut;
    for (const failure of failures) this.#problems.add(failure);
    if (!order) return;
    const { total, placedAt, isCurrencyAssumed } = order;
    const amount = amountOf(order.lines);
    if (amount !== total.amount) this.#counts.rounded += 1;
    this.#outcomes.add(
      order,
      line,
      splitOrder(order).map((part) => this.#forecast.place(part)),
    );
    if (isCurrencyAssumed) this.#assumedCurrencies.add(total.currency);
    this.#counts.orders += 1;
    this.#totals.set(total.currency, (this.#totals.get(total.currency) ?? 0) + amount);
    if (this.#speed !== Infinity) this.#addTime(placedAt, line);
  }

  #addTime(placedAt: number, line: number): void {
    const seconds = this.#secondsBetween(this.#to ?? placedAt, placedAt);
    if (seconds > this.#longestPause.seconds) this.#longestPause = { seconds, line };
    this.#from ??= placedAt;
    this.#to = placedAt;
  }

  #secondsBetween(from: number, to: number): number {
    return (to - from) / this.#speed / 1_000;
  }

  get preview(): Preview {
    const [from, to] = [this.#from, this.#to];
    const period = from !== undefined &&
      to !== undefined && {
        from: new Date(from).toISOString(),
        to: new Date(to).toISOString(),
        takes: this.#secondsBetween(from, to),
        longestPause: this.#longestPause,
      };
    const totals = [...this.#totals].map(([currency, amount]) => formatMoney({ amount, currency }));
    const assumedCurrencies = [...this.#assumedCurrencies];
    const { confirmed, cancelled, guests, parts } = this.#outcomes.counts;
    const outcomes = { confirmed, cancelled, guests, parts };
    return { ...this.#counts, ...outcomes, totals, assumedCurrencies, ...period, problems: this.#problems.list() };
  }
}
