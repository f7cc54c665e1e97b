import { inspect } from 'node:util';
import { errorMessage } from '@tradewind/chassis/error-message.ts';

const UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1_000, 's'],
] as const;

/** Formats a length of time in its largest unit, such as `1.5 s` or `2 d`. */
export function formatSpan(ms: number): string {
  const [size, unit] = UNITS.find(([each]) => ms >= each) ?? [1, 'ms'];
  return `${Number((ms / size).toFixed(size === 1 ? 0 : 1))} ${unit}`;
}

/** Formats any value on one short line, as it would be written in code. */
export function formatValue(value: unknown, most = 100): string {
  return shorten(inspect(value, { breakLength: Infinity, compact: true, depth: 3, maxArrayLength: 8 }), most);
}

export function shorten(text: string, most: number): string {
  return text.length > most ? `${text.slice(0, most - 1).toWellFormed()}…` : text;
}

/** Returns the first line of a text, or of an error's message. */
export function firstLineOf(cause: unknown): string {
  return errorMessage(cause).trim().split('\n')[0] ?? '';
}
