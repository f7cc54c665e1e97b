import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { logErrors } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { storeErrors, type EventStore } from '../port.ts';
import { isFailoverOf, setAside, unlessExpired } from './bookmark.ts';
import {
  NO_CHECKPOINT,
  readCheckpoint,
  writeCheckpoint,
  type Bookmark,
  type Checkpoint,
  type Mark,
  type StoredCheckpoint,
} from './checkpoint.ts';
import { compare, findLostMarks, findMissing, type Comparison, type StoreAndLog } from './compare.ts';
import type { Finding } from './finding.ts';
import type { Continuity, DatabaseIdentity } from './port.ts';

export type ExaminedPorts = Omit<StoreAndLog, 'store'> & {
  continuity: Continuity;
  /** Set if the log is in the store's database, so that both are always restored together. */
  sharesDatabaseWithLog?: boolean | undefined;
  readBookmark?: ((before: Bookmark | undefined) => Promise<Bookmark>) | undefined;
};

/** What a process remembers of the last time that its store and its log agreed. */
export interface Agreed {
  run: string | undefined;
  /**
   * The revision of the checkpoint. Finding a lower one later shows that the database was restored to an earlier state.
   */
  revision: number;
  /** The `releasedAt` of that checkpoint. */
  releasedAt?: number | undefined;
}

export interface Examination extends Agreed {
  run: string;
  finding: Finding;
  /** How the database differs from the one that was last compared, by this process or by the checkpoint. */
  change: 'none' | 'restarted' | 'replaced' | 'went-back';
}

interface Knowledge {
  now: number;
  agreed: Agreed;
  /** Whether to compare thoroughly even if the database has not changed since it last agreed with the log. */
  isWary: boolean;
  /** Events that this process is publishing. They may reach the log only after the comparison has read it. */
  publishing: Envelope[];
  /** The last records that this process has published. */
  published: Mark[];
}

/** The database that a check has reached. */
interface FoundDatabase {
  database: DatabaseIdentity;
  store: EventStore;
  stored: StoredCheckpoint;
  change: Examination['change'];
}

const BLANK_STORE: StoreAndLog['store'] = { findEventIds: async (places) => places.map(() => undefined) };

/**
 * Compares the database that is connected now with the log, and advances the checkpoint if they agree.
 * @throws CodedError of the store
 */
export async function examine(ports: ExaminedPorts, knowledge: Knowledge): Promise<Examination> {
  const database = await ports.continuity.identify();
  const { run, isBlank } = database;
  const store = ports.continuity.bind(run);
  const stored = isBlank ? NO_CHECKPOINT : await readCheckpoint(store);
  const change = describeChange(database, stored, knowledge.agreed);
  if (database.reusesPositions) return { run, revision: stored.revision, change, finding: { type: 'sequence-behind' } };
  const found = { database, store, stored, change };
  const result = await compareFound(ports, found, knowledge).catch((error: unknown) =>
    withoutLog(error, found, knowledge),
  );
  if (!('marks' in result)) return { run, revision: stored.revision, change, finding: result };
  const revision = await save(store, stored, await advance(ports, found, knowledge, result.marks));
  return { run, revision, releasedAt: stored.checkpoint.releasedAt, change, finding: { type: 'agreement' } };
}

/** Returns the checkpoint that follows an agreement. */
async function advance(
  { sharesDatabaseWithLog, readBookmark }: ExaminedPorts,
  { database, stored: { checkpoint }, change }: FoundDatabase,
  { now, agreed }: Knowledge,
  marks: Mark[],
): Promise<Checkpoint> {
  const { identity, run, isSynchronous } = database;
  const replacedAt = isReplacement(change) ? now : checkpoint.replacedAt;
  const next = { marks, identity, run, isSynchronous, replacedAt, releasedAt: checkpoint.releasedAt };
  if (sharesDatabaseWithLog) return { ...next, hasLog: true };
  const state = isReplacement(change) ? 'replaced' : suspicionOf(checkpoint, database);
  const isFailover = change === 'replaced' ? isFailoverOf(checkpoint, database) : undefined;
  const aside = state ? setAside(checkpoint, state, now, isFailover) : unlessExpired(checkpoint.aside, now);
  // Requests wait for the first check of a run, so only the later ones ask for offsets. An old bookmark stays true.
  const read = run === agreed.run ? await readBookmark?.(checkpoint.bookmark).catch(() => undefined) : undefined;
  return { ...next, bookmark: read ?? checkpoint.bookmark, aside };
}

/** Says whether a database has been restarted or replaced since its checkpoint was written. */
export function suspicionOf(checkpoint: Checkpoint, { run, identity }: DatabaseIdentity) {
  if (checkpoint.run === undefined || checkpoint.run === run) return undefined;
  return checkpoint.identity === identity ? 'suspect' : 'replaced';
}

async function compareFound(
  ports: ExaminedPorts,
  { database, store, stored, change }: FoundDatabase,
  { agreed, isWary, publishing, published }: Knowledge,
): Promise<Comparison> {
  const both = { ...ports, store: database.isBlank ? BLANK_STORE : store };
  // After a change of the database, earlier publishes prove nothing: the log may have been restored together with it.
  const lost = await findLostMarks(both, change === 'none' ? published : []);
  if (lost.length > 0) return noteLost(store, stored, lost);
  const thorough = isWary || database.run !== agreed.run || change !== 'none';
  const unsent = thorough ? await findMissing(both, publishing) : undefined;
  return unsent ?? compare(both, stored.checkpoint, thorough);
}

/**
 * Whether the database is provably the one that was last compared with the log.
 * @throws CodedError of the store
 */
export async function isSameDatabase(continuity: Continuity): Promise<boolean> {
  const database = await continuity.identify();
  return !database.isBlank && isProvenBy((await readCheckpoint(continuity.bind(database.run))).checkpoint, database);
}

export function isReplacement(change: Examination['change']): boolean {
  return change === 'replaced' || change === 'went-back';
}

function isProvenBy(checkpoint: Checkpoint, { identity }: DatabaseIdentity): boolean {
  return identity !== undefined && checkpoint.identity === identity;
}

function describeChange(
  { run, identity }: DatabaseIdentity,
  { checkpoint, revision }: StoredCheckpoint,
  agreed: Agreed,
): Examination['change'] {
  const hasGoneBack = revision < agreed.revision;
  if (hasGoneBack && !isReleasedSince(checkpoint, agreed)) return 'went-back';
  if (checkpoint.run !== undefined && checkpoint.identity !== identity) return 'replaced';
  const isOtherRun = [checkpoint.run, agreed.run].some((known) => known !== undefined && known !== run);
  return isOtherRun || hasGoneBack ? 'restarted' : 'none';
}

/** Whether a recovery has repaired the database since this process last agreed with it. */
function isReleasedSince({ releasedAt = 0 }: Checkpoint, agreed: Agreed): boolean {
  return releasedAt > (agreed.releasedAt ?? 0);
}

/** Puts lost records into the checkpoint, so that all processes find them missing, also after a restart. */
async function noteLost(
  store: EventStore,
  { checkpoint, revision }: StoredCheckpoint,
  lost: Mark[],
): Promise<Comparison> {
  const others = (checkpoint.marks ?? []).filter((mark) => !lost.some(({ partition }) => partition === mark.partition));
  await writeCheckpoint(store, { checkpoint: { ...checkpoint, marks: [...others, ...lost] }, revision });
  return { type: 'log-behind-store', detail: `the log no longer has ${lost.map(({ id }) => id).join(', ')}` };
}

/**
 * Returns the finding for a comparison that failed because the log could not be read.
 * @throws `error` again if it came from the store
 */
function withoutLog(error: unknown, { database, stored, change }: FoundDatabase, { agreed }: Knowledge): Finding {
  if (error instanceof CodedError && error.code in storeErrors.kinds) throw error;
  const detail = errorMessage(error);
  if (logErrors.is(error, 'log-forbidden')) return { type: 'log-forbidden', detail };
  const isSame = change !== 'went-back' && (database.run === agreed.run || isProvenBy(stored.checkpoint, database));
  return { type: isSame ? 'same-database' : 'store-unchecked', detail };
}

/**
 * Writes the checkpoint if it has changed. A failed write is ignored: another replica was faster, or the next check
 * writes again.
 * @returns the checkpoint's revision
 */
async function save(store: EventStore, { checkpoint: before, revision }: StoredCheckpoint, checkpoint: Checkpoint) {
  if (JSON.stringify(checkpoint) === JSON.stringify(before)) return revision;
  return writeCheckpoint(store, { checkpoint, revision }).then(
    () => revision + 1,
    () => revision,
  );
}
