/** Lists the strings and numbers in a JSON value, as texts. */
export function textsIn(value: unknown): string[] {
  if (typeof value === 'string' || typeof value === 'number') return [String(value)];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

/** Whether some text in a JSON value is a person's id. A number is not taken for it, since it may be an amount. */
export function mentions(value: unknown, subject: string): boolean {
  if (typeof value !== 'object' || value === null) return value === subject;
  return Object.values(value).some((inner) => mentions(inner, subject));
}
