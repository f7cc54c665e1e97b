import { requestInvalid } from '@tradewind/chassis/http/validation.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { describeIssues } from '@tradewind/messages/describe-issues.ts';
import type { z } from 'zod';
import type { RuleCaller } from '../../http/spec.ts';
import { rowsIn } from '../orm-statements.ts';
import type { TableTransaction } from '../port.ts';
import type { Query } from './definition.ts';
import type { Page } from './paged-statement.ts';

export type Row = Record<string, unknown>;

export interface Reading {
  query: Query;
  input: unknown;
  caller: RuleCaller;
}

/** Runs a query for some of its rows, and checks them against its schema. */
export async function readRows(transaction: TableTransaction, reading: Reading, page: Page): Promise<Row[]> {
  const { rows, isPaged } = await runQuery(transaction, reading, page);
  return (isPaged ? rows : rows.slice(page.offset, page.offset + page.limit)).map((row) =>
    parseRow(reading.query, row),
  );
}

/** Calls a query's `run` once. Its rows are those of the page if `isPaged`, and otherwise all. */
export async function runQuery(
  transaction: TableTransaction,
  { query, input, caller }: Reading,
  { limit, offset }: Page,
  through?: (connection: Connection) => Connection,
): Promise<{ rows: unknown[]; isPaged: boolean }> {
  const used = new Set<string>();
  const context = {
    caller,
    get limit() {
      return (used.add('limit'), limit);
    },
    get offset() {
      return (used.add('offset'), offset);
    },
  };
  const result = await transaction
    .runFor(caller.tenant, (db) => query.run(db, input, context), through)
    .catch((error: unknown) => blame(query, error));
  if (query.single) return { rows: toSingle(query, result), isPaged: false };
  const rows = rowsIn(result);
  if (!rows) throw new TypeError(`the query ${query.name} must return a list of rows, or say "single: true"`);
  if (used.size === 1 || (used.size === 2 && rows.length > limit))
    throw new TypeError(`the query ${query.name} must pass both limit and offset to its statement, or read neither`);
  return { rows, isPaged: used.size > 0 };
}

/**
 * Names the query in the error of its statement, unless the input is at fault. A value may fit the input's schema, and not
 * the type of its column: a number beyond `int`, or a text that is no UUID.
 */
function blame({ name }: Query, error: unknown): never {
  const { code, where, message, stack } = asRecord(error);
  if (/^22/.test(String(code)) && /\$\d+/.test(String(where)))
    throw requestInvalid([{ pointer: '/query', detail: String(message) }]);
  if (!sqlstate(error)) throw error;
  const named = `${String(message)}, in the query ${name}`;
  throw Object.assign(error as Error, { message: named, stack: String(stack).replace(String(message), () => named) });
}

function toSingle({ name, row }: Query, result: unknown): unknown[] {
  const isRow = 'rows' in row.shape && !Array.isArray(result) && !('command' in asRecord(result));
  const rows = (isRow ? undefined : rowsIn(result)) ?? [result ?? []].flat();
  if (rows.length > 1) throw new TypeError(`the query ${name} is single, and has found ${rows.length} rows`);
  return rows;
}

/** Converts the values of a driver to JSON, and then those that the schema wants in another form. */
export function parseRow(
  { name, row: schema }: Pick<Query, 'row'> & { name?: string },
  found: unknown,
  subject = `the query ${name}`,
): Row {
  const row = toJson(found);
  const first = schema.safeParse(row);
  if (first.success) return first.data;
  for (const issue of first.error.issues) mend(row, issue);
  const second = schema.safeParse(row);
  if (second.success) return second.data;
  const faults = describeIssues(second.error);
  throw new TypeError(`a row of ${subject} does not fit its schema: ${faults.join('; ')}`);
}

function toJson(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (typeof asRecord(value)['toJSON'] === 'function') return (value as Date).toJSON();
  return Array.isArray(value)
    ? value.map(toJson)
    : Object.fromEntries(Object.entries(value).map(([key, each]) => [key, toJson(each)]));
}

function mend(row: unknown, issue: z.core.$ZodIssue): void {
  const holder = asRecord(issue.path.slice(0, -1).reduce((outer, key) => asRecord(outer)[String(key)], row)) as Row;
  const field = String(issue.path.at(-1));
  const value = holder[field];
  if (value === null) Reflect.deleteProperty(holder, field);
  else if (typeof value === 'string') holder[field] = convertText(value, issue);
}

/** PostgreSQL sends a count or a sum as a text, and some libraries give a time as it has written it. */
function convertText(text: string, issue: z.core.$ZodIssue): unknown {
  if (issue.code === 'invalid_type' && issue.expected === 'number')
    return /^-?\d+(\.\d+)?$/.test(text) && Math.abs(Number(text)) <= Number.MAX_SAFE_INTEGER ? Number(text) : text;
  if (issue.code !== 'invalid_format') return text;
  if (issue.format === 'date') return text.replace(/T00:00:00\.000Z$/, '');
  return issue.format === 'datetime' ? text.replace(/^([\d-]{10})[ T]([\d:.]+)(\+00(:00)?)?$/, '$1T$2Z') : text;
}
