import { quote, shellWord } from '../../spreadsheets/quote.ts';
import { UserError } from '../../terminal.ts';
import { mayHaveEffect, type History, type Past } from './journal/history.ts';
import type { IdentifiedRows, RowIdentity } from './journal/identify-rows.ts';
import { matchRows, type Effect } from './journal/match-rows.ts';
import type { ImportOptions } from './options.ts';
import { reviewOrder, type OrderReview, type Unsent } from './order.ts';
import { describeMissing, type Outcome, type Report } from './report.ts';

/** How a file relates to what its batch has sent. */
export interface Plan extends OrderReview, Pick<Report, 'missing'> {
  pasts: Map<string, Past>;
  /** The id of each line in the journal. It is empty before the journal's first row. */
  ids: Map<number, string>;
}

/** A key is relied on for this share of the time that its service keeps it, since retries take time and clocks differ. */
const TRUSTED_SHARE = 0.9;

/** Returns the outcome of a row that must not be sent; undefined if it may be. */
export function withhold(
  past: Past | undefined,
  now: number,
  keysKeptMs: number,
  { resendUnknown }: Pick<ImportOptions, 'resendUnknown'>,
): Outcome | undefined {
  if (past?.state === 'done') return { type: 'importedBefore' };
  if (past?.state !== 'sent' || resendUnknown || now - past.at < keysKeptMs * TRUSTED_SHARE) return undefined;
  const reason = `the row was sent at ${new Date(past.at).toISOString()} without a clear answer, and its key may have expired; if it took effect, remove the row and give --accept-changes, or else give --resend-unknown`;
  return { type: 'unknown', reason };
}

/**
 * Compares a file with what was sent before.
 * @throws UserError if only the user can say whether some rows are new
 */
export async function surveyRows(
  rows: IdentifiedRows,
  history: History,
  batch: string,
  options: Pick<ImportOptions, 'batch' | 'acceptChanges'>,
): Promise<Plan> {
  const pasts = history.get(batch) ?? new Map<string, Past>();
  const all = history.size === 0 ? [] : await listIdentities(rows);
  const { effects, ids } = matchRows(all, pasts);
  const unsent = all.flatMap((row) => {
    const past = pasts.get(ids.get(row.line) ?? row.id);
    return mayHaveEffect(past) ? [] : { ...row, past };
  });
  const others = new Map([...history].filter(([name]) => options.batch === undefined && name !== batch));
  for (const row of unsent) checkUnsent(row, others);
  const missing = effects.flatMap(({ line, past }) => (line === undefined ? { formerLine: past.line ?? null } : []));
  const firstNew = unsent.find(({ past }) => !past);
  if (missing.length > 0 && firstNew && !options.acceptChanges)
    throw new UserError(
      `${describeMissing(missing, `the batch ${quote(batch)}`)}, and line ${firstNew.line} is new. An edited row would take effect a second time: undo the edit, or give --accept-changes to send the new rows, or a new --batch to send all rows`,
    );
  return { pasts, ids, missing, ...reviewAggregates(effects, unsent) };
}

async function listIdentities(rows: IdentifiedRows): Promise<RowIdentity[]> {
  const all = [];
  for await (const row of rows) if ('id' in row) all.push({ line: row.line, id: row.id, subject: row.subject });
  return all;
}

function reviewAggregates(effects: Effect[], unsent: (Unsent & RowIdentity)[]): OrderReview {
  const review: OrderReview = { withheld: new Map(), outOfOrder: [] };
  const waiting = Map.groupBy(unsent, ({ subject }) => subject);
  for (const [subject, own] of Map.groupBy(effects, (each) => each.subject))
    if (subject !== undefined) reviewOrder(own, waiting.get(subject) ?? [], review);
  return review;
}

function checkUnsent({ id, line }: { id: string; line: number }, history: History): void {
  for (const [batch, rows] of history)
    if (mayHaveEffect(rows.get(id)))
      throw new UserError(
        `line ${line} was sent before, in the batch ${quote(batch)}; give --batch ${shellWord(batch)} to skip the rows of that batch, or a new --batch to let them take effect again`,
      );
}
