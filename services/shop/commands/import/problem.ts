/** Why something of a file cannot be placed. */
export interface Problem {
  /** For its line, with what stands there. */
  reason: string;
  /** The same for all lines that have it. */
  cause: string;
}

const LONGEST = 80;

/**
 * Says what is wrong. @param text where `{}` stands for a text of the file, in quotes, and `<>` for an id, without where it is a plain word
 */
export function problem(text: string, ...values: (string | number)[]): Problem {
  let next = 0;
  const reason = text.replaceAll(/\{\}|<>/g, (place) => {
    const value = String(values[next++] ?? '');
    return place === '<>' && /^[\w.@#-]{1,64}$/.test(value) ? value : quote(value);
  });
  return { reason, cause: text.replaceAll(/\{\}|<>/g, '…') };
}

/** Text of a file, for a message: in quotes, cut, and with nothing in it that a terminal would obey. */
export function quote(text: string): string {
  return JSON.stringify(text.slice(0, LONGEST)).replaceAll(
    /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu,
    (character) => `\\u${character.codePointAt(0)?.toString(16).padStart(4, '0')}`,
  );
}
