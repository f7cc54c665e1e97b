import { TypedLevels } from '../levels/typed.ts';
import type { EventStore } from '../port.ts';

/** The last record of a partition that has been compared with the store. */
export interface Mark {
  partition: number;
  offset: number;
  id: string;
}

/**
 * How far a service's consumers had read at some moment. A handler commits before its offset moves, so a backup has the
 * effects of all records before the bookmark that it contains.
 */
export interface Bookmark {
  /** When the offsets were read, in epoch milliseconds. */
  at: number;
  /** The committed offsets, by group, topic and partition. */
  offsets: Record<string, Record<string, Record<number, number>>>;
}

/** What the checkpoint said when its database was found restarted or replaced. A recovery reads the log from there. */
export interface SetAside {
  /**
   * - `suspect`: commits may be lost, since a snapshot of a disk looks like a restart. A recovery looks at the sagas.
   * - `replaced`: the database is another one. A recovery holds its service, and repairs it.
   * - `held`: such a recovery holds the service now.
   * - `draining`: the service is repaired, but commands of its lost sagas may still wait in a queue.
   */
  state: 'suspect' | 'replaced' | 'held' | 'draining';
  marks?: Mark[] | undefined;
  bookmark?: Bookmark | undefined;
  /** Set if only standbys of synchronous primaries have replaced the database, so that no commit should be lost. */
  isFailover?: true | undefined;
  /** When the state began, in epoch milliseconds. */
  at: number;
}

/**
 * How far a store is known to agree with its log. The checkpoint is kept in the store, so restoring a backup restores
 * an older checkpoint too.
 */
export interface Checkpoint {
  /** The last compared record of each partition that had any. Absent if the store has never been compared. */
  marks?: Mark[] | undefined;
  /** The database that was compared, as `DatabaseIdentity` names it. */
  identity?: string | undefined;
  run?: string | undefined;
  isSynchronous?: true | undefined;
  /** When a service last found that this database had replaced another one, in epoch milliseconds. */
  replacedAt?: number | undefined;
  /** Set while `tradewind recover` has begun and not ended. */
  recovering?: true;
  /** When a recovery last let the running processes go on, in epoch milliseconds. */
  releasedAt?: number | undefined;
  /** Set if the log is in the same database. A restore then needs no recovery, and the service no bookmark. */
  hasLog?: true | undefined;
  /** A checkpoint from before 0.7.0 lacks these two, and a recovery then goes by the times of events. */
  bookmark?: Bookmark | undefined;
  aside?: SetAside | undefined;
}

export interface StoredCheckpoint {
  checkpoint: Checkpoint;
  /** The number of times that the checkpoint has been written. */
  revision: number;
}

const checkpointLevel = new TypedLevels<Checkpoint>('checkpoint', {});

export const NO_CHECKPOINT: StoredCheckpoint = { checkpoint: {}, revision: 0 };

export async function readCheckpoint(store: Pick<EventStore, 'findLevels'>): Promise<StoredCheckpoint> {
  const { revision, data } = await checkpointLevel.read(store);
  return { checkpoint: data, revision };
}

/** @throws CodedError `stream-conflict` if another process has written the checkpoint since `revision`. */
export async function writeCheckpoint(
  store: Pick<EventStore, 'append'>,
  { checkpoint, revision }: StoredCheckpoint,
): Promise<void> {
  await checkpointLevel.write(store, revision, checkpoint);
}
