import type { RowError } from './assemble-orders.ts';

/** A group of rows that have the same error. */
export interface ProblemGroup {
  cause: string;
  rows: number;
  /** The line of the group's first row, and its error message. */
  line: number;
  reason: string;
}

/** Groups a file's errors by cause, of which there are few however many rows have them. */
export class ProblemGroups {
  readonly #groups = new Map<string, ProblemGroup>();

  /**
   * Counts an error.
   * @returns its group, including this error.
   */
  add({ cause, line, reason, more = 0 }: RowError): ProblemGroup {
    const group = this.#groups.get(cause) ?? { cause, rows: 0, line, reason };
    if (line < group.line) Object.assign(group, { line, reason });
    group.rows += 1 + more;
    this.#groups.set(cause, group);
    return group;
  }

  /** Lists the groups, the most frequent first. */
  list(): ProblemGroup[] {
    return [...this.#groups.values()].sort((one, other) => other.rows - one.rows || one.line - other.line);
  }
}
