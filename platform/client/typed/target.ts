export type Fields = Record<string, unknown>;

/**
 * Fills the parameters of a path from the fields of the same names.
 * @returns the path, and the fields that are left
 * @throws TypeError for a value that a URL cannot have as a segment
 */
export function fillPath(template: string, fields: Fields): { path: string; rest: Fields } {
  const used = new Set<string>();
  const path = template.replace(/\{([\w-]+)\}/g, (_, name: string) => {
    const text = String(fields[name] ?? '');
    if (/^\.{0,2}$/.test(text)) throw new TypeError(`${template} needs ${name}, which must not be empty, . or ..`);
    used.add(name);
    return encodeURIComponent(text);
  });
  return { path, rest: Object.fromEntries(Object.entries(fields).filter(([name]) => !used.has(name))) };
}
