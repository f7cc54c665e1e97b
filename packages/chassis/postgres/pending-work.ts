import type { PartKind } from '../clock.ts';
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

/** Joins the conditions of adapters on one database, so that one statement asks whether any of them has work. */
export function toWorkQuestion(sources: PendingWork[], now: number): WorkQuestion {
  const values: unknown[] = [now + DUE_SOON_MS];
  const bind = (value: unknown) => `$${values.push(value)}`;
  const conditions = sources.flatMap((each) => each.toConditions('$1::float8', bind));
  // The server refuses a parameter that a statement does not mention.
  return { condition: ['$1::float8 is null', ...conditions].join('\n or '), values };
}

/** What an adapter builds its part of a look from. */
export interface LookContext {
  /** An expression of the time, in epoch milliseconds, before which work counts as due. */
  soon: string;
  /** Makes a value a parameter of the statement, and returns its placeholder. */
  bind(value: unknown): string;
  /** Whether a lane of the outbox must have a leader even without work. */
  keepsLeases?: boolean | undefined;
}

/** One way in which a part of an adapter can have work. The texts are SQL. */
export interface WorkClause {
  /** The kinds of the parts that this work wakes. Without any, it only keeps the process awake. */
  kinds: PartKind[];
  /** The name of the part. Default: the service that has the adapter. */
  name?: string;
  /** The rest of a `select` that has a row if there is work, such as `from queues where …`. */
  source: string;
  /** With a stamp, a row means work only if its stamp differs from that of the look before. */
  stamp?: string;
}

/** Pending work that tells which parts have it, so that the others can go on resting. */
export interface WorkByPart extends PendingWork {
  /** Builds the clauses, under the rules of `toConditions`. Each call returns the same kinds in the same order. */
  toClauses(context: LookContext): WorkClause[];
  /** The channels of `Wakeup` whose hints wake a part of the service. */
  hints?: Record<string, PartKind>;
}

export function workByPart(url: string, toClauses: WorkByPart['toClauses']): WorkByPart {
  return {
    url,
    toClauses,
    toConditions: (soon, bind) =>
      toClauses({ soon, bind }).flatMap(({ source, stamp }) => (stamp ? [] : `exists (select ${source})`)),
  };
}

/** A row that a look has found: the index of its clause, the name of its part, and its stamp. */
export type FoundWork = [clause: number, name: string | null, stamp: string | null];

/** Runs the looks for work in one database. */
export interface Lookout {
  /** @param question an SQL expression of a JSON array of `FoundWork`, and the values of its parameters */
  findWork(question: { found: string; values: unknown[] }): Promise<FoundWork[]>;
}
