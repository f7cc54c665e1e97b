/** Why something of a file cannot be placed. */
export interface Problem {
  /** For its line, with what stands there. */
  reason: string;
  /** The same for all lines that have it. */
  cause: string;
}

const LONGEST = 80;
const PLACES = /\{\}|<>|\[\]/g;

/**
 * Says what is wrong.
 * @param text where `{}` stands for a text of the file, in quotes; `<>` for an id, without them where it is a plain word; and `[]` for a text of ours
 */
export function problem(text: string, ...values: (string | number)[]): Problem {
  let next = 0;
  const reason = text.replaceAll(PLACES, (place) => {
    const value = String(values[next++] ?? '');
    return place === '[]' || (place === '<>' && /^[\w.@#-]{1,64}$/.test(value)) ? value : quote(value);
  });
  return { reason, cause: text.replaceAll(PLACES, '…') };
}

/** Text of a file, for a message: in quotes, cut, and with nothing in it that a terminal would obey. */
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

function shellWord(text: string): string {
  if (/^[\p{L}\p{N}_.-]*$/u.test(text)) return text;
  const visible = text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, ' ');
  return /["$`\\!]/.test(visible) ? `'${visible.replaceAll("'", String.raw`'\''`)}'` : `"${visible}"`;
}

/** More columns than any export has. */
const MOST_NAMES = 300;

/** Names of columns or sheets, for a message. */
export function listNames(heading: string[]): string {
  const names = heading.filter((name) => name !== '');
  return names.slice(0, MOST_NAMES).map(quote).join(', ') + (names.length > MOST_NAMES ? ', …' : '');
}
