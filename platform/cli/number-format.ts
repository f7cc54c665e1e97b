/** `1,250` */
export function formatNumber(value: number): string {
  return value.toLocaleString('en');
}

/** `1 order`, `2,000 orders` */
export function formatCount(value: number, what: string): string {
  return `${formatNumber(value)} ${what}${value === 1 ? '' : 's'}`;
}
