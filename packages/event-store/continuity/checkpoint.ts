import { TypedLevels } from '../levels/typed.ts';
import type { EventStore } from '../port.ts';
import type { Bookmark, SetAside } from './bookmark.ts';

/** The last record of a partition that has been compared with the store. */
export interface Mark {
  partition: number;
  offset: number;
  id: string;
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
  /** When a service last found that this database had replaced another one, in epoch milliseconds. */
  replacedAt?: number | undefined;
  /** Set while `tradewind recover` has begun and not ended. */
  recovering?: true;
  /** When a recovery last let the running processes go on, in epoch milliseconds. */
  releasedAt?: number | undefined;
  /** Set if the log is in the same database. A restore then needs no recovery, and the service no bookmark. */
  hasLog?: true | undefined;
  /** A process of a release before 0.7.0 drops these two, and a recovery then goes by the times of events. */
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
