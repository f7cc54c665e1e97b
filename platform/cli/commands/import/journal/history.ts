/** What the journal knows of one row in one batch. `attempt` numbers the row's idempotency keys. */
export type Past =
  | { state: 'done' }
  /** The row was first sent at `at`, and has had no clear answer since. */
  | { state: 'sent'; attempt: number; at: number }
  | { state: 'refused'; attempt: number };

export type Entry = [batch: string, row: string, past: Past];

/** The rows of each batch, by their digests. */
export type History = Map<string, Map<string, Past>>;

/** Adds an entry. A row that is done stays so, whatever a second run at the same time has recorded. */
export function addEntry(history: History, [batch, row, past]: Entry): void {
  const rows = history.get(batch) ?? new Map<string, Past>();
  history.set(batch, rows);
  if (rows.get(row)?.state !== 'done') rows.set(row, past);
}
