import { verdict, type BenchmarkRow } from '../result.ts';
import type { Spread } from '../statistics.ts';

/** Formats a number with three significant digits, or all digits before the point. */
export function figure(value: number, moreDigits = 0): string {
  if (!Number.isFinite(value)) return '–';
  if (value === 0) return '0';
  const digits = Math.min(2, Math.max(0, 2 - Math.floor(Math.log10(Math.abs(value))))) + moreDigits;
  return value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

/** Formats numbers as a list in a sentence: `5.40, 6.30 and 9.84`. */
export const listed = (values: number[]) => new Intl.ListFormat('en-GB').format(values.map((each) => figure(each)));

export function withInterval({ median, min, max }: Spread, { suffix = '', moreDigits = 0 } = {}): string {
  const [middle, least, greatest] = [median, min, max].map((value) => figure(value, moreDigits));
  return least === greatest ? `${middle}${suffix}` : `${middle}${suffix} [${least}–${greatest}]`;
}

/**
 * Formats our figure. Our figure gets a further digit where rounding would make it look as if it reached a goal that it
 * misses.
 */
export function ourFigure(row: BenchmarkRow): string {
  const { goal, ours } = row;
  const bound = goal && !('ratio' in goal) ? ('atMost' in goal ? goal.atMost : goal.atLeast) : NaN;
  const isClose = verdict(row) === 'missed' && figure(ours.median) === figure(bound);
  return withInterval(ours, { moreDigits: isClose ? 1 : 0 });
}

/** Formats the ratio of a row. It is left out if one of the sides has zero. */
export function ratioOf({ ratio }: BenchmarkRow): string {
  return ratio?.median && Number.isFinite(ratio.median) ? withInterval(ratio, { suffix: '×' }) : '';
}

export function goalOf({ goal }: BenchmarkRow): string {
  if (!goal) return '';
  const number = (value: number) => value.toLocaleString('en', { maximumFractionDigits: 2 });
  if ('ratio' in goal) return `≥ ${number(goal.ratio)}×`;
  return 'atLeast' in goal ? `≥ ${number(goal.atLeast)}` : `≤ ${number(goal.atMost)}`;
}

export function verdictOf(row: BenchmarkRow): string {
  const found = verdict(row) ?? '';
  return found === 'missed' ? '**missed**' : found;
}

export const tableRow = (cells: string[]) => `|${cells.map((cell) => (cell ? ` ${cell} ` : ' ')).join('|')}|`;
