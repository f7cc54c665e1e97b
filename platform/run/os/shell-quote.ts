/** Quotes any text as one word of a shell. */
export function shellQuote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Quotes a text only if a shell would not take it for one plain word. */
export function quoteIfNeeded(text: string): string {
  return /^[\w.,:/-]+$/.test(text) ? text : shellQuote(text);
}
