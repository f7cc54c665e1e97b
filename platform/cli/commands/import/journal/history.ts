/** What the journal knows of one row in one batch. `attempt` numbers the row's idempotency keys. */
export type Past = Origin &
  (
    | { state: 'done' }
    /** The row was first sent at `at`, and has had no clear answer since. */
    | { state: 'sent'; attempt: number; at: number }
    | { state: 'refused'; attempt: number; code?: string | undefined }
  );

/** The line that a row had when it was sent, and the digest of its aggregate. Entries of 0.5.0 have neither. */
interface Origin {
  line?: number;
  subject?: string | undefined;
}

export type Entry = [batch: string, row: string, past: Past];

/** The rows of each batch by their ids, in the order of their last entries. For one aggregate, that is the order of effects. */
export type History = Map<string, Map<string, Past>>;

/** Adds an entry. A row that is done stays so, whatever a second run at the same time has recorded. */
export function addEntry(history: History, [batch, row, past]: Entry): void {
  const rows = history.get(batch) ?? new Map<string, Past>();
  history.set(batch, rows);
  if (rows.get(row)?.state === 'done') return;
  rows.delete(row);
  rows.set(row, past);
}

export const mayHaveEffect = (past: Past | undefined) => past !== undefined && past.state !== 'refused';

/** Returns the id of a row. @param count tells identical rows apart, from 0 */
export const toRowId = (digest: string, count: number) => (count === 0 ? digest : `${digest}.${count}`);

export const digestIn = (id: string) => id.replace(/\.\d+$/, '');
