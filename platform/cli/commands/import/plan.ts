import { formatCount } from '../../number-format.ts';
import { quote, shellWord } from '../../spreadsheets/quote.ts';
import { UserError } from '../../terminal.ts';
import type { History, Past } from './journal/history.ts';
import type { IdentifiedRows } from './journal/identify-rows.ts';
import type { ImportOptions } from './options.ts';
import type { Outcome } from './report.ts';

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
  const reason = `the row was sent at ${new Date(past.at).toISOString()} without a clear answer, and its key may have expired; remove the row if it took effect, or else give --resend-unknown`;
  return { type: 'unknown', reason };
}

const mayHaveEffect = (past: Past | undefined) => past !== undefined && past.state !== 'refused';

/**
 * Compares a file with what was sent before.
 * @throws UserError if only the user can say whether some rows are new
 */
export async function surveyRows(
  rows: IdentifiedRows,
  history: History,
  batch: string,
  options: Pick<ImportOptions, 'batch' | 'acceptChanges'>,
): Promise<void> {
  if (history.size === 0) return;
  const own = history.get(batch) ?? new Map<string, Past>();
  const { known, firstNew } = await countRows(rows, own, options.batch === undefined ? history : new Map());
  const gone = [...own.values()].filter(mayHaveEffect).length - known;
  if (gone > 0 && firstNew !== undefined && !options.acceptChanges)
    throw new UserError(
      `the file lacks ${formatCount(gone, 'row')} that the batch ${quote(batch)} has sent, and line ${firstNew} is new. An edited row would take effect a second time: undo the edit, or give --accept-changes to send the new rows, or a new --batch to send all rows`,
    );
}

async function countRows(rows: IdentifiedRows, own: Map<string, Past>, others: History) {
  let known = 0;
  let firstNew: number | undefined;
  for await (const row of rows) {
    if ('reason' in row) continue;
    if (mayHaveEffect(own.get(row.id))) known += 1;
    else checkUnsent(row, others);
    if (!own.has(row.id)) firstNew ??= row.line;
  }
  return { known, firstNew };
}

function checkUnsent({ id, line }: { id: string; line: number }, history: History): void {
  for (const [batch, rows] of history)
    if (mayHaveEffect(rows.get(id)))
      throw new UserError(
        `line ${line} was sent before, in the batch ${quote(batch)}; give --batch ${shellWord(batch)} to skip the rows of that batch, or a new --batch to let them take effect again`,
      );
}
