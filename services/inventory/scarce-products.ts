import type { Line } from './domain/lines.ts';

const MAX_PRODUCTS = 10_000;

/**
 * Remembers the products that were short of stock when last read. An order for one of them will probably be rejected,
 * so the stock is read before reserving. It is only a hint: no decision depends on it.
 */
export class ScarceProducts {
  readonly #ids = new Set<string>();

  includesAny(lines: readonly Line[]): boolean {
    return lines.some(({ productId }) => this.#ids.has(productId));
  }

  /**
   * Updates the set after a reservation.
   * @param short those of the lines that could not be reserved
   */
  record(lines: readonly Line[], short: readonly Line[]): void {
    for (const { productId } of lines) this.#ids.delete(productId);
    if (this.#ids.size >= MAX_PRODUCTS) this.#ids.clear();
    for (const { productId } of short) this.#ids.add(productId);
  }
}
