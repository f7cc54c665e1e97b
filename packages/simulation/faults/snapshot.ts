/**
 * Takes a backup of mutable in-memory data. Private `#` fields and variables of closures are not included.
 * @returns a function that restores the backup into the same objects, since adapters keep references to them.
 */
export function takeSnapshot(...roots: unknown[]): () => void {
  const restorers: (() => void)[] = [];
  const seen = new Set<unknown>(roots);
  for (const value of seen) {
    if (typeof value !== 'object' || value === null || Object.isFrozen(value)) continue;
    const { children, restore } = noteContents(value);
    restorers.push(restore);
    for (const child of children) seen.add(child);
  }
  return () => restorers.forEach((restore) => restore());
}

function noteContents(value: object): { children: unknown[]; restore(): void } {
  if (value instanceof Map) {
    const entries = [...value];
    const restore = () => {
      value.clear();
      for (const [key, each] of entries) value.set(key, each);
    };
    return { children: [...value.values()], restore };
  }
  if (value instanceof Set) {
    const members = [...value];
    const restore = () => {
      value.clear();
      for (const each of members) value.add(each);
    };
    return { children: members, restore };
  }
  if (Array.isArray(value)) {
    const items: unknown[] = [...value];
    return { children: items, restore: () => void value.splice(0, Infinity, ...items) };
  }
  const fields = { ...value };
  const restore = () => {
    // An object that was frozen after the backup cannot be written, and is taken to be unchanged.
    if (Object.isFrozen(value)) return;
    for (const key of Object.keys(value)) Reflect.deleteProperty(value, key);
    Object.assign(value, fields);
  };
  return { children: Object.values(fields), restore };
}
