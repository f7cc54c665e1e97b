/** Adds the fields that have a value to a path, as its query. A list repeats its parameter, and anything nested is JSON. */
export function withQuery(path: string, fields: Iterable<readonly [name: string, value: unknown]>): string {
  const query = new URLSearchParams();
  for (const [name, value] of fields) for (const text of toTexts(value)) query.append(name, text);
  const text = query.toString();
  return text === '' ? path : `${path}${path.includes('?') ? '&' : '?'}${text}`;
}

function toTexts(value: unknown): string[] {
  if (value === undefined) return [];
  const items: unknown[] = Array.isArray(value) ? value : [value];
  if (!items.some(isNested)) return items.map((each) => (each instanceof Date ? each.toISOString() : String(each)));
  return [JSON.stringify(value, (_, each: unknown) => (typeof each === 'bigint' ? String(each) : each))];
}

function isNested(value: unknown): boolean {
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]';
}
