import type { Readings } from './readings.ts';

/** The decimal separator of a number. */
export type DecimalMark = 'point' | 'comma';

/** The patterns of numbers under each decimal mark, with groups of thousands or Indian grouping. */
const FORMS: Record<DecimalMark, RegExp> = {
  point: /^(\d*|[1-9]\d{0,2}(?:,\d{2,3})*,\d{3})(?:\.(\d*))?$/,
  comma: /^(\d*|[1-9]\d{0,2}(?:\.\d{2,3})*\.\d{3})(?:,(\d*))?$/,
};
/** Matches a plain whole number, the most common case, which needs no further parsing. */
const WHOLE = /^\d{1,9}$/;
const NEGATIVE = /^[-−] ?(.*)$|^(.*?) ?[-−]$|^\((.*)\)$/;
/** Matches the dash for no cents: `10.-` is ten francs, and `10,--` ten euros. */
const NO_CENTS = /(?<=\d)[.,][-–—]{1,2}$/;
const EXPONENT = /^\d(?:\.\d+)?e[+-]?\d{1,2}$/i;
const SPACED_THOUSANDS = /(?<=\d)[\s'’](?=\d{3}(?!\d))/g;

/**
 * Parses a number, and rounds it to `decimals` places, such as 2 for cents. With 0, only a whole number is accepted.
 * @returns its value in units of the last decimal, under a decimal point and under a decimal comma; both are equal if
 * the text is unambiguous.
 */
export function readNumber(text: string, decimals: number): Readings<DecimalMark, number> {
  if (WHOLE.test(text)) {
    const value = Number(text) * 10 ** decimals;
    return { point: value, comma: value };
  }
  return readDigits(text, (whole, fraction) => scale(whole, fraction, decimals));
}

/** Parses a number without rounding it. */
export function readExact(text: string): Readings<DecimalMark, number> {
  if (WHOLE.test(text) || /^-?\d(?:\.\d+)?e-\d+$/i.test(text)) return { point: Number(text), comma: Number(text) };
  return readDigits(text, (whole, fraction = '') => Number(`${whole.replaceAll(/\D/g, '')}.${fraction}`));
}

function readDigits(
  text: string,
  toValue: (whole: string, fraction: string | undefined) => number | undefined,
): Readings<DecimalMark, number> {
  const plain = text.normalize('NFKC').trim().replace(NO_CENTS, '');
  const [, before, behind, within] = NEGATIVE.exec(plain) ?? [];
  const size = before ?? behind ?? within ?? plain;
  const digits = EXPONENT.test(size) ? String(Number(size)) : size.replaceAll(SPACED_THOUSANDS, '');
  const read = (mark: DecimalMark) => {
    const [all, whole = '', fraction] = FORMS[mark].exec(digits) ?? [];
    const value = all === undefined || !/\d/.test(all) ? undefined : toValue(whole, fraction);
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
  // In a currency with three decimals, the last three digits are decimals, not thousands.
  if (decimals === 3 && fraction === undefined && /^\d+[.,]\d{3}$/.test(whole)) return undefined;
  const kept = (fraction ?? '').slice(0, decimals).padEnd(decimals, '0');
  const roundsUp = /^[5-9]/.test((fraction ?? '').slice(decimals));
  return Number(whole.replaceAll(/\D/g, '') + kept) + (roundsUp ? 1 : 0);
}
