import type { Line } from './domain/lines.ts';

const MAX_PRODUCTS = 10_000;

/**
 * The products of which there was too little when they were last read. An order for one of them will probably be rejected,
 * so it is not worth trying to reserve it unread. Only a hint: no decision depends on it.
 */
export class ScarceProducts {
  readonly #ids = new Set<string>();

  includesAny(lines: readonly Line[]): boolean {
    return lines.some(({ productId }) => this.#ids.has(productId));
  }

  /** @param short those of the lines that could not be reserved */
  record(lines: readonly Line[], short: readonly Line[]): void {
    for (const { productId } of lines) this.#ids.delete(productId);
    if (this.#ids.size >= MAX_PRODUCTS) this.#ids.clear();
    for (const { productId } of short) this.#ids.add(productId);
  }
}
