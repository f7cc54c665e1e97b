import pg from 'pg';
import { namesIn } from '../sql-text.ts';
import type { Catalog, Described } from './catalog.ts';
import { SHARED } from './row-security.ts';

/** What an object needs before tenants can use it. An object without a verdict is protected, harmless or declared shared. */
export type Verdict =
  | { type: 'protect'; statement: string }
  /** `text` names the object and its cure. A `refusal` stops the start even of tables that are not strict. */
  | { type: 'warning' | 'refusal'; text: string }
  /** The verdicts depend on whether a query finds a row. */
  | { type: 'depends'; query: string; some: Verdict[]; none: Verdict[] };

export interface Context extends Catalog {
  /** The schema of our own functions. */
  own: string;
  /** The role that the user's code runs as, if not the connection's own. */
  role: string | undefined;
}

export const protect = (statement: string): Verdict => ({ type: 'protect', statement });
export const warning = (text: string): Verdict => ({ type: 'warning', text });
export const when = (applies: unknown, ...verdicts: Verdict[]): Verdict[] => (applies ? verdicts : []);

/** Describes an object that is unsafe, unless its author declares that this is meant. */
export function unlessShared({ type, name }: Omit<Described, 'isShared'>, fault: string): string {
  return `the ${type} ${name} ${fault}, or else: comment on ${type} ${name} is '${SHARED}'`;
}

/** Names a trigger or a constraint for `unlessShared`. */
export function partOf(table: Described, type: string, name: string) {
  return { type, name: `${pg.escapeIdentifier(name)} on ${table.name}` };
}

/** Whether the body of a function may reach the rows of tenants, also through another function. */
export function mayReachRows(body: string, catalog: Catalog, seen = new Set<string>()): boolean {
  // A column of a trigger's row may be named like a table.
  const names = namesIn(body.replaceAll(/\b(new|old)\.(\w+|"[^"]*")/gi, ''));
  seen.add(body);
  const hasStatement = ['from', 'insert', 'update', 'merge', 'table'].some((word) => names.has(word));
  return (
    names.has('execute') ||
    (hasStatement &&
      catalog.relations.some(({ bareName, isShared, kind }) => names.has(bareName) && !isShared && kind !== 'S')) ||
    catalog.routines.some(
      (each) => names.has(each.bareName) && !seen.has(each.body) && mayReachRows(each.body, catalog, seen),
    )
  );
}
