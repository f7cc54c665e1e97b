import type { RowError } from './assemble-orders.ts';

/** Rows that have the same cause against them. */
export interface ProblemGroup {
  cause: string;
  rows: number;
  /** The first of them, and what is wrong there. */
  line: number;
  reason: string;
}

/** Counts what is wrong with a file by its causes, of which there are few however many rows have them. */
export class ProblemGroups {
  readonly #groups = new Map<string, ProblemGroup>();

  /** @returns the group that the error belongs to, with it. */
  add({ cause, line, reason, more = 0 }: RowError): ProblemGroup {
    const group = this.#groups.get(cause) ?? { cause, rows: 0, line, reason };
    if (line < group.line) Object.assign(group, { line, reason });
    group.rows += 1 + more;
    this.#groups.set(cause, group);
    return group;
  }

  /** The most frequent first. */
  list(): ProblemGroup[] {
    return [...this.#groups.values()].sort((one, other) => other.rows - one.rows || one.line - other.line);
  }
}
