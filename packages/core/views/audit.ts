import type { SystemMemory } from '../services/runtime/memory-ports.ts';
import { entriesByKey } from './appending/terms.ts';
import type { View } from './declared-view.ts';
import { viewStore } from './store/declared-port.ts';
import { DurableViews, memoryViewStore } from './store/memory/store.ts';
import type { Snapshot } from './store/port.ts';
import { openLiveSnapshot } from './store/postgres/snapshot.ts';

type Audited = Pick<View, 'storedAs' | 'version' | 'fold'>;

/**
 * Opens a snapshot of a view's live rows and their log positions, which the caller must close. Nothing is written or
 * migrated: the user of `url` needs `usage` on the schema `views`, and `select` on its tables.
 * @returns undefined while this version of the view has not been built
 * @throws CodedError `view-unavailable`; the driver's error if the schema is missing or may not be read
 */
export async function snapshotInDatabase(url: string, view: Audited): Promise<Snapshot | undefined> {
  const snapshot = await openLiveSnapshot(url, { view: view.storedAs, version: view.version });
  return snapshot && unpacked(snapshot, view);
}

/** Opens a snapshot as `snapshotInDatabase` does, for a service that runs on memory ports. */
export async function snapshotInMemory(
  memory: SystemMemory,
  service: string,
  view: Audited,
): Promise<Snapshot | undefined> {
  const { storedAs, version } = view;
  const durable = memory.of(service).ports.get(viewStore);
  if (!(durable instanceof DurableViews)) return undefined;
  const store = memoryViewStore(durable);
  const live = (await store.catalogues(storedAs)).find((each) => each.version === version)?.live;
  return live === undefined ? undefined : unpacked(await store.snapshot(live), view);
}

/** The rows of a view that appends are its entries, each under its key. */
function unpacked(snapshot: Snapshot, { fold: { appendsTo } }: Audited): Snapshot {
  return appendsTo === undefined ? snapshot : { ...snapshot, rows: (keys) => entriesByKey(appendsTo, snapshot, keys) };
}
