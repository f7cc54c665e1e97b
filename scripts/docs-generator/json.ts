/** Formats a value as the text of a JSON file. */
export function json(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

/** Formats generated data that nobody reads line by line. Values that are nested deeper than `depth` stay on one line. */
export function compactJson(value: object, depth = 2): string {
  const format = (each: unknown, level: number): string => {
    if (typeof each !== 'object' || each === null || level === depth) return JSON.stringify(each);
    const isList = Array.isArray(each);
    const lines = Object.entries(each).map(
      ([key, inner]) => (isList ? '' : `${JSON.stringify(key)}: `) + format(inner, level + 1),
    );
    const [open, close] = isList ? '[]' : '{}';
    const indent = `\n${'  '.repeat(level)}`;
    return lines.length === 0 ? `${open}${close}` : `${open}${indent}  ${lines.join(`,${indent}  `)}${indent}${close}`;
  };
  return `${format(JSON.parse(JSON.stringify(value)), 0)}\n`;
}
