import type { Readings } from './readings.ts';

/** What stands before the decimals of a number. */
export type DecimalMark = 'point' | 'comma';

/** Digits with thousands between them, or groups as in India, and decimals. */
const FORMS: Record<DecimalMark, RegExp> = {
  point: /^(\d*|[1-9]\d{0,2}(?:,\d{2,3})*,\d{3})(?:\.(\d*))?$/,
  comma: /^(\d*|[1-9]\d{0,2}(?:\.\d{2,3})*\.\d{3})(?:,(\d*))?$/,
};
/** The most common ones need no more. */
const WHOLE = /^\d{1,9}$/;
const NEGATIVE = /^[-−] ?(.*)$|^(.*?) ?[-−]$|^\((.*)\)$/;
/** `10.-` is ten francs, and `10,--` ten euros. */
const NO_CENTS = /(?<=\d)[.,][-–—]{1,2}$/;
const EXPONENT = /^\d(?:\.\d+)?e[+-]?\d{1,2}$/i;
const SPACED_THOUSANDS = /(?<=\d)[\s'’](?=\d{3}(?!\d))/g;

/**
 * Reads a number, and rounds it to so many decimals: 2 for cents. To none only a whole number is read.
 * @returns units of the last decimal, with a decimal point and with a decimal comma: the same where that is certain.
 */
export function readNumber(text: string, decimals: number): Readings<DecimalMark, number> {
  if (WHOLE.test(text)) {
    const value = Number(text) * 10 ** decimals;
    return { point: value, comma: value };
  }
  const plain = text.normalize('NFKC').trim().replace(NO_CENTS, '');
  const [, before, behind, within] = NEGATIVE.exec(plain) ?? [];
  const size = before ?? behind ?? within ?? plain;
  const digits = EXPONENT.test(size) ? String(Number(size)) : size.replaceAll(SPACED_THOUSANDS, '');
  const read = (mark: DecimalMark) => {
    const [all, whole = '', fraction] = FORMS[mark].exec(digits) ?? [];
    const value = all === undefined || !/\d/.test(all) ? undefined : scale(whole, fraction, decimals);
    return value && size !== plain ? -value : value;
  };
  return { point: read('point'), comma: read('comma') };
}

/** Reads a number that is no money, such as a quantity or a rate, to six decimals. */
export function readDecimal(text: string): Readings<DecimalMark, number> {
  const { point, comma } = readNumber(text, 6);
  return { point: point && point / 1e6, comma: comma && comma / 1e6 };
}

function scale(whole: string, fraction: string | undefined, decimals: number): number | undefined {
  if (decimals === 0 && /[^0]/.test(fraction ?? '')) return undefined;
  if (decimals === 3 && fraction === undefined && /^\d+[.,]\d{3}$/.test(whole)) return undefined; // its decimals, not thousands
  const kept = (fraction ?? '').slice(0, decimals).padEnd(decimals, '0');
  const roundsUp = /^[5-9]/.test((fraction ?? '').slice(decimals));
  return Number(whole.replaceAll(/\D/g, '') + kept) + (roundsUp ? 1 : 0);
}
