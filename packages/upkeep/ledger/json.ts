/** Names the first thing in a value that JSON would change or lose. A field that is undefined counts as absent. */
export function findNonJson(value: unknown): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (typeof value !== 'object') return value === undefined ? 'undefined' : `a ${typeof value}`;
  return findInObject(value);
}

function findInObject(value: object): string | undefined {
  if (Array.isArray(value)) return value.map(findNonJson).find(Boolean);
  const { name = 'Object' } = (Object.getPrototypeOf(value) as object | null)?.constructor ?? {};
  if (name !== 'Object') return `a ${name}`;
  return findInObject(Object.values(value).filter((field) => field !== undefined));
}
