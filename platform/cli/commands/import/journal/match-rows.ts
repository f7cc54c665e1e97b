import { digestIn, mayHaveEffect, toRowId, type Past } from './history.ts';
import type { RowIdentity } from './identify-rows.ts';

/** A request that has or may have taken effect. */
export interface Effect {
  past: Past;
  subject: string | undefined;
  /** The line that has the request now; undefined if the file lacks it. */
  line: number | undefined;
}

/** The identical rows of a file. */
interface Twins {
  rows: RowIdentity[];
  /** The search for the next effect's row begins at this index. */
  next: number;
  /** The rows that the search has passed without a match. */
  passed: RowIdentity[];
  /** How many more effects there are than rows. */
  surplus: number;
}

/**
 * Finds the row of each effect of a batch. Identical rows are matched in the order of the effects, and not by their
 * numbers, which shift when a user removes or moves one of them.
 * @returns the effects in their order, and the id of each line in the journal
 */
export function matchRows(rows: RowIdentity[], pasts: Map<string, Past>) {
  const sent = [...pasts].filter(([, past]) => mayHaveEffect(past));
  const byDigest = groupTwins(rows, sent);
  const ids = new Map<number, string>();
  const reached = new Map<string | undefined, number>();
  const effects = sent.map(([id, past]): Effect => {
    const twins = byDigest.get(digestIn(id));
    const subject = twins?.rows[0]?.subject ?? past.subject;
    const line = twins && takeLine(twins, reached.get(subject));
    if (line !== undefined) ids.set(line, id);
    if (line !== undefined && subject !== undefined) reached.set(subject, line);
    return { past, subject, line };
  });
  for (const [digest, twins] of byDigest) {
    let count = 0;
    for (const { line } of twins.rows.filter((row) => !ids.has(row.line))) {
      while (mayHaveEffect(pasts.get(toRowId(digest, count)))) count += 1;
      ids.set(line, toRowId(digest, count++));
    }
  }
  return { effects, ids };
}

function groupTwins(all: RowIdentity[], sent: [id: string, past: Past][]): Map<string, Twins> {
  const byDigest = new Map<string, Twins>();
  for (const [digest, rows] of Map.groupBy(all, ({ id }) => digestIn(id)))
    byDigest.set(digest, { rows, next: 0, passed: [], surplus: -rows.length });
  for (const [id] of sent) {
    const twins = byDigest.get(digestIn(id));
    if (twins) twins.surplus += 1;
  }
  return byDigest;
}

/** Takes the first free row below a line, or else one above it. If the rows are too few, the oldest effects get none. */
function takeLine(twins: Twins, below = 0): number | undefined {
  if (twins.surplus-- > 0) return undefined;
  for (let row = twins.rows[twins.next++]; row; row = twins.rows[twins.next++]) {
    if (row.line > below) return row.line;
    twins.passed.push(row);
  }
  return twins.passed.pop()?.line;
}
