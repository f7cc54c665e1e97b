import { quote } from '../../../spreadsheets/quote.ts';
import type { ImportRoute } from '../route/route.ts';

export type Values = Record<string, unknown>;

/** A row that can be sent. */
export interface RequestRow {
  line: number;
  /** The fields of the body and of the path together. */
  values: Values;
  path: string;
  body: Values | undefined;
}

export interface RowProblem {
  line: number;
  reason: string;
}

export type Row = RequestRow | RowProblem;

export interface RowFile {
  count: number;
  /** Reads the rows, from the first each time. */
  read(): AsyncIterable<Row>;
}

/** A row cannot become a request. The other rows of the file are not affected. */
export class UnreadableRow extends Error {}

/** Turns the values that `read` returns into a request, or its `UnreadableRow` into a problem. */
export function toRow({ template, filled, open, hasBody }: ImportRoute, line: number, read: () => Values): Row {
  try {
    const values = read();
    const path = template.replaceAll(/\{(.+?)\}/g, (_, name: string) => toSegment(name, filled[name] ?? values[name]));
    const rest = Object.entries(values).filter(([name]) => !open.includes(name));
    return { line, values, path, body: hasBody || rest.length > 0 ? Object.fromEntries(rest) : undefined };
  } catch (error) {
    if (error instanceof UnreadableRow) return { line, reason: error.message };
    throw error;
  }
}

function toSegment(name: string, value: unknown): string {
  const text = typeof value === 'string' || typeof value === 'number' ? String(value) : '';
  if (text === '') throw new UnreadableRow(`${name}: the path needs this field`);
  if (/^\.\.?$|[/\\]/.test(text) || !text.isWellFormed())
    throw new UnreadableRow(`${name}: ${quote(text)} cannot be a part of a path`);
  return encodeURIComponent(text);
}

/** Sets a nested field unless the row has it, and creates the objects around it. */
export function fillIn(values: unknown, [key = '', ...rest]: string[], value: unknown): void {
  if (typeof values !== 'object' || values === null) return;
  const object = values as Values;
  if (!Object.hasOwn(object, key)) object[key] = rest.length === 0 ? value : {};
  if (rest.length > 0) fillIn(object[key], rest, value);
}
