/** Whether a text has this id, and not only a longer one that begins or ends with it. */
export function mentions(text: string, id: string): boolean {
  const parts = text.split(id);
  return parts.some((after, at) => at > 0 && !/\w$/.test(parts[at - 1] ?? '') && !/^\w/.test(after));
}
