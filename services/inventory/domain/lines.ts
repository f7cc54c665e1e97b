/** One line of an order: a product and its number of units. */
export interface Line {
  productId: string;
  quantity: number;
}

/** Sums the units by product, since several lines may have the same product. */
export function unitsByProduct(lines: readonly Line[]): Map<string, number> {
  const units = new Map<string, number>();
  for (const { productId, quantity } of lines) units.set(productId, (units.get(productId) ?? 0) + quantity);
  return units;
}
