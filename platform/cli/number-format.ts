/** Formats a number with thousands separators, such as `1,250`. */
export function formatNumber(value: number): string {
  return value.toLocaleString('en');
}

/** Formats a count with its noun, such as `1 order` or `2,000 orders`. */
export function formatCount(value: number, what: string): string {
  return `${formatNumber(value)} ${what}${value === 1 ? '' : 's'}`;
}
