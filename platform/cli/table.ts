import { createRequire } from 'node:module';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type StringWidth from 'string-width';

const require = createRequire(import.meta.url);

const NUMERIC = /^([A-Z]{3} )?[\d,.]+\+?$/;

/**
 * Formats rows as a table with a header. Columns are as wide as their content, and numeric ones are aligned to the
 * right.
 */
export function formatTable(heads: string[], rows: string[][]): string {
  const all = [heads, ...rows].map((row) => row.map(onOneLine));
  const widths = heads.map((_, column) => Math.max(...all.map((row) => stringWidth(row[column] ?? ''))));
  const figures = heads.map((_, column) => rows.every((row) => NUMERIC.test(row[column] ?? '')));
  const aligned = (cell: string, column: number) => {
    const padding = ' '.repeat((widths[column] ?? 0) - stringWidth(cell));
    return figures[column] ? padding + cell : cell + padding;
  };
  return all.map((row) => row.map(aligned).join('  ').trimEnd()).join('\n');
}

/** Formats `name: value` lines with aligned values. Undefined values are left out. */
export function formatFields(entries: Record<string, string | undefined>): string {
  const given = Object.entries(entries).filter((entry): entry is [string, string] => entry[1] !== undefined);
  const width = Math.max(...given.map(([name]) => name.length));
  return given.map(([name, value]) => `${name.padEnd(width)}  ${onOneLine(value)}`).join('\n');
}

/** Escapes a table cell. Names come from customers, and must not break the line or reorder the cells after it. */
function onOneLine(text: string): string {
  return escapeControls(text.replaceAll(/\p{Cc}+/gu, ' '));
}

/** Returns how many columns of a terminal a text takes. The library for other scripts and for emoji is slow to load. */
function stringWidth(text: string): number {
  return /^[ -~]*$/.test(text)
    ? text.length
    : (require('string-width') as { default: typeof StringWidth }).default(text);
}
