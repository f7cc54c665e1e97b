/** Compares names by UTF-16 code unit, the order that every store uses. */
export function compareNames(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
