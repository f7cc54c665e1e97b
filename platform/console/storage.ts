/** What a system stores in PostgreSQL, as `tradewind storage show` and the console show it. Bytes are those on disk, with indexes and free room. */
export interface StorageReport {
  retention: string | undefined;
  services: {
    service: string;
    bytes: number;
    /** The share of those bytes that the last day's events have among all. It is absent without an event store. */
    bytesADay?: number;
    /** The ended sagas that are older than the retention. */
    dueSagas?: number;
    kinds: StoredKind[];
  }[];
  /** When the last pass of retention began, in epoch milliseconds, and what held it back. */
  passedAt?: number;
  blockers: { since: number; why: string }[];
  /** Why the last pass has left old data, a sentence for each cause. */
  left?: string[];
  /** Says what a new or shorter period will delete, and when. */
  pending?: string;
}

export interface StoredKind {
  kind: string;
  bytes: number;
}

export function formatBytes(bytes: number | undefined): string {
  if (bytes === undefined) return '–';
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${(bytes / 1_000 ** power).toFixed(power > 1 ? 1 : 0)} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`;
}

/** Says in a sentence how long data is kept. */
export function describeRetention({ retention, passedAt, pending }: StorageReport): string {
  if (retention === undefined) return 'Everything is kept for good, since the system declares no retention.';
  const last =
    passedAt === undefined
      ? 'No pass has deleted anything yet'
      : `The last pass was at ${new Date(passedAt).toISOString().slice(0, 19)}Z`;
  return `Ended sagas, closed aggregates and the log ${pending ? 'will be' : 'are'} kept for ${retention}. ${last}.`;
}
