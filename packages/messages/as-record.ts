/** Lets code read the fields of a value of unknown shape. `null` and `undefined` have none. */
export function asRecord(value: unknown): Record<string, unknown> {
  // eslint-disable-next-line no-restricted-syntax -- The `any` of this call ends here.
  return Object(value) as Record<string, unknown>;
}
