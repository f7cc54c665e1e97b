/** A base backup as Barman records it. One that failed in its last upload has an end too. */
interface BaseBackup {
  id: string;
  /** `DONE`, `FAILED`, or `STARTED` for one that is underway or was killed. */
  status: string;
  end?: string | undefined;
}

/** What a folder of the bucket holds. */
export interface Listing {
  /** The oldest comes first. */
  backups: BaseBackup[];
  /** The last whole WAL file of the highest timeline. */
  lastWal?: string | undefined;
}

/** The history of a running PostgreSQL. */
interface Timelines {
  /** The text of its timeline's history file: a line for each earlier timeline, with the position at which that was left. */
  history: string;
  walFileBytes: number;
}

export function listCompleted({ backups }: Listing): { id: string; end: Date }[] {
  return backups.flatMap(({ id, status, end }) => (status === 'DONE' && end ? { id, end: new Date(end) } : []));
}

/** Chooses the newest completed base backup from which a restore can reach a time. */
export function chooseBaseBackup(listing: Listing, to: Date | undefined): string | undefined {
  // Barman's times are finer than a Date, which rounds them down.
  return listCompleted(listing).findLast(({ end }) => !to || end < to)?.id;
}

/** Lists the base backups that will never complete. A cluster takes one at a time, so only the newest can be underway. */
export function listFailed({ backups }: Listing): string[] {
  return backups.flatMap(({ id, status }, at) =>
    status === 'FAILED' || (status === 'STARTED' && at < backups.length - 1) ? id : [],
  );
}

/** Returns the base backup that the plugin chooses by itself, if that one has failed. */
export function findFailedDefault({ backups }: Listing): string | undefined {
  const chosen = backups.findLast(({ end }) => end);
  return chosen?.status === 'DONE' ? undefined : chosen?.id;
}

/**
 * Says whether a restored PostgreSQL has replayed an archive into its last file. PostgreSQL takes any error of the plugin,
 * and any missing file, for the archive's end.
 */
export function hasReplayed(lastWal: string, { history, walFileBytes }: Timelines): boolean {
  const field = (at: number) => BigInt(`0x${lastWal.slice(at * 8, at * 8 + 8)}`);
  const start = (field(1) << 32n) + field(2) * BigInt(walFileBytes);
  const [, high, low] = new RegExp(`^${field(0)}\\t(\\w+)/(\\w+)`, 'm').exec(history) ?? [];
  return high !== undefined && (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`) > start;
}
