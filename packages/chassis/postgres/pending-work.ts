import { DUE_SOON_MS } from '../rest.ts';

/** How an adapter tells whether one of its polls would find something. A process rests only while no adapter has work. */
export interface PendingWork {
  /** The database in which the conditions are evaluated. */
  url: string;
  /**
   * Builds SQL conditions, of which one holds if there is work. They name each table with its schema, and none gets slower
   * as the history grows.
   * @param soon an expression of the time, in epoch milliseconds, before which work counts as due
   * @param bind makes a value a parameter of the statement, and returns its placeholder
   */
  toConditions(soon: string, bind: (value: unknown) => string): string[];
  /** Finds the work that the database cannot tell of. It is asked only before a rest, so new work must come with a wakeup. */
  hasWorkElsewhere?(): Promise<boolean>;
}

/** The SQL condition that any of several adapters has work, with the values of its parameters. */
export interface WorkQuestion {
  condition: string;
  values: unknown[];
}

/** Joins the conditions of adapters on one database, so that one statement asks them all. */
export function toWorkQuestion(sources: PendingWork[], now: number): WorkQuestion {
  const values: unknown[] = [now + DUE_SOON_MS];
  const bind = (value: unknown) => `$${values.push(value)}`;
  const conditions = sources.flatMap((each) => each.toConditions('$1::float8', bind));
  // The server refuses a parameter that a statement does not mention.
  return { condition: ['$1::float8 is null', ...conditions].join('\n or '), values };
}
