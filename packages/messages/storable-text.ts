/** Whether PostgreSQL and JSON can keep a text: it has neither NUL nor half a surrogate pair. */
export function isStorableText(text: unknown): boolean {
  return typeof text === 'string' && text.isWellFormed() && !text.includes('\0');
}
