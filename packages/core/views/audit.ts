import type { SystemMemory } from '../services/runtime/memory-ports.ts';
import type { View } from './declared-view.ts';
import { viewStore } from './store/declared-port.ts';
import { DurableViews, memoryViewStore } from './store/memory/store.ts';
import type { Snapshot } from './store/port.ts';
import { openLiveSnapshot } from './store/postgres/snapshot.ts';

type Audited = Pick<View, 'storedAs' | 'version'>;

/**
 * Opens a snapshot of a view's live rows and their log positions, which the caller must close. Nothing is written or
 * migrated: the user of `url` needs `usage` on the schema `views`, and `select` on its tables.
 * @returns undefined while this version of the view has not been built
 * @throws CodedError `view-unavailable`; the driver's error if the schema is missing or may not be read
 */
export function snapshotInDatabase(url: string, { storedAs, version }: Audited): Promise<Snapshot | undefined> {
  return openLiveSnapshot(url, { view: storedAs, version });
}

/** Opens a snapshot as `snapshotInDatabase` does, for a service that runs on memory ports. */
export async function snapshotInMemory(
  memory: SystemMemory,
  service: string,
  { storedAs, version }: Audited,
): Promise<Snapshot | undefined> {
  const durable = memory.of(service).ports.get(viewStore);
  if (!(durable instanceof DurableViews)) return undefined;
  const store = memoryViewStore(durable);
  const live = (await store.catalogues(storedAs)).find((each) => each.version === version)?.live;
  return live === undefined ? undefined : store.snapshot(live);
}
