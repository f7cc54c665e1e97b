import { shellQuote } from '@tradewind/run/os/shell-quote.ts';

const LONGEST = 80;

/** Quotes a text of the file for a message: shortened, and without characters that could control a terminal. */
export function quote(text: string): string {
  return JSON.stringify(text.slice(0, LONGEST)).replaceAll(
    /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu,
    (character) => `\\u${character.codePointAt(0)?.toString(16).padStart(4, '0')}`,
  );
}

/** Spells a flag so that it can be pasted into a shell: `--column unitPrice="Net price"`. */
export function flag(name: string, key: string, value: string): string {
  return `${name} ${shellWord(key)}=${shellWord(value)}`;
}

/** Quotes a text as one word for a shell. */
export function shellWord(text: string): string {
  if (/^[\p{L}\p{N}_.-]*$/u.test(text)) return text;
  const visible = text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, ' ');
  return /["$`\\!]/.test(visible) ? shellQuote(visible) : `"${visible}"`;
}

/** The most column names that a message lists, which is more than any export has. */
const MOST_NAMES = 300;

/** Formats a list of column or sheet names for a message. */
export function listNames(heading: string[]): string {
  const names = heading.filter((name) => name !== '');
  return names.slice(0, MOST_NAMES).map(quote).join(', ') + (names.length > MOST_NAMES ? ', …' : '');
}
