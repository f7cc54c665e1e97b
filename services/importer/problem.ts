import { quote } from '@tradewind/cli/spreadsheets/quote.ts';

/** The reason why a row or an order of the file cannot be placed. */
export interface Problem {
  /** The message for this line, including the values found there. */
  reason: string;
  /** The message without values, which is the same for all lines with this problem. */
  cause: string;
}

const PLACES = /\{\}|<>|\[\]/g;

/**
 * Builds a problem from a template.
 * @param text where `{}` stands for a text of the file, in quotes; `<>` for an id, quoted unless it is a plain word;
 * and `[]` for a text of ours
 */
export function problem(text: string, ...values: (string | number)[]): Problem {
  let next = 0;
  const reason = text.replaceAll(PLACES, (place) => {
    const value = String(values[next++] ?? '');
    return place === '[]' || (place === '<>' && /^[\w.@#-]{1,64}$/.test(value)) ? value : quote(value);
  });
  return { reason, cause: text.replaceAll(PLACES, '…') };
}
