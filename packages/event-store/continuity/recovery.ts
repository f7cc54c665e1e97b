import { storeErrors, type EventStore } from '../port.ts';
import { readCheckpoint, writeCheckpoint, type Checkpoint } from './checkpoint.ts';
import { compare, markEnds, type Mismatch, type StoreAndLog } from './compare.ts';

type Store = Pick<EventStore, 'findLevels' | 'findEventIds' | 'append'>;
type Both = StoreAndLog & { store: Store };

/** Returns the mismatch between store and log that would make the service refuse work, if any. It writes nothing. */
export async function findMismatch(both: Both): Promise<Mismatch | undefined> {
  const { checkpoint } = await readCheckpoint(both.store);
  const comparison = await compare(both, checkpoint, true);
  return comparison.type === 'agreement' ? undefined : comparison;
}

/**
 * Returns when the service last found its database restored or replaced and kept serving, in epoch milliseconds;
 * undefined if it never has.
 */
export async function findReplacement(store: Store): Promise<number | undefined> {
  return (await readCheckpoint(store)).checkpoint.replacedAt;
}

/** Makes the service refuse work until `endRecovery`, so that it does not serve from a half-recovered database. */
export function beginRecovery(store: Store): Promise<void> {
  return changeCheckpoint(store, (checkpoint) => ({ ...checkpoint, recovering: true }));
}

/**
 * Lets the service serve again. The checkpoint moves to the end of the log, even past events that could not be
 * recovered into the store.
 */
export async function endRecovery(both: Both): Promise<void> {
  const marks = await markEnds(both);
  await changeCheckpoint(both.store, ({ replacedAt }) => ({ marks, replacedAt }));
}

/** Changes the checkpoint, also beside a service that writes it. */
export async function changeCheckpoint(store: Store, next: (checkpoint: Checkpoint) => Checkpoint): Promise<void> {
  const { checkpoint, revision } = await readCheckpoint(store);
  try {
    await writeCheckpoint(store, { checkpoint: next(checkpoint), revision });
  } catch (error) {
    if (!storeErrors.is(error, 'stream-conflict')) throw error;
    await changeCheckpoint(store, next);
  }
}
