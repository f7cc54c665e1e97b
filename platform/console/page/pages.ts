import type { PlatformStatus } from '../status.ts';
import { AGGREGATES_PATH, AggregatesPage } from './aggregates.tsx';
import type { ConsolePage } from './extension.d.ts';
import { LedgerPage } from './ledger.tsx';
import { MapPage } from './map/page.tsx';
import { DeadLettersPage } from './queues/dead-letters.tsx';
import { ParkedPage } from './queues/parked.tsx';
import { QueuesPage } from './queues/queues.tsx';
import { ReplicasPage } from './replicas.tsx';
import { RoutesPage } from './routes/page.tsx';
import { SagasPage } from './sagas/page.tsx';
import { StoragePage } from './storage.tsx';
import { TracesPage } from './traces/page.tsx';
import { ViewsPage } from './views/page.tsx';

export interface ListedPage extends ConsolePage {
  /** Returns the number of items on this page that a person must handle. */
  attention?(status: PlatformStatus): number;
}

export const systemPages: ListedPage[] = [
  { path: 'map', title: 'Map', Page: MapPage },
  { path: 'sagas', title: 'Sagas', Page: SagasPage },
  { path: AGGREGATES_PATH, title: 'Aggregates', Page: AggregatesPage },
  { path: 'views', title: 'Views', Page: ViewsPage },
  { path: 'traces', title: 'Traces', Page: TracesPage },
  { path: 'routes', title: 'Routes', Page: RoutesPage },
];

export const operationPages: ListedPage[] = [
  {
    path: 'queues',
    title: 'Queues',
    Page: QueuesPage,
    attention: ({ overdue }) => overdue.reduce((sum, { calls }) => sum + calls, 0),
  },
  {
    path: 'parked',
    title: 'Parked records',
    Page: ParkedPage,
    attention: ({ groups }) => groups.reduce((sum, { parked = 0 }) => sum + parked, 0),
  },
  {
    path: 'dead-letters',
    title: 'Dead letters',
    Page: DeadLettersPage,
    attention: ({ queues }) => queues.reduce((sum, { dead }) => sum + (dead ?? 0), 0),
  },
  { path: 'replicas', title: 'Replicas', Page: ReplicasPage },
  // The underscore keeps the path free for a page of the user's.
  { path: '_storage', title: 'Storage', Page: StoragePage },
  { path: 'ledger', title: 'Ledger', Page: LedgerPage },
];

/**
 * Validates the user's pages at run time, since the bundler does not check types.
 * @throws Error that says what is wrong
 */
export function checkOwnPages(own: ConsolePage[]): ConsolePage[] {
  if (!Array.isArray(own)) throw new Error('their file must end with: export default pages([…])');
  const taken = [...systemPages, ...operationPages].map(({ path }) => path);
  for (const { path, title, Page } of own) {
    if (!/^[a-z0-9-]+$/.test(path ?? '') || typeof title !== 'string' || typeof Page !== 'function')
      throw new Error('each needs a path of lower-case letters, digits and hyphens, a title and a Page');
    if (taken.includes(path)) throw new Error(`another page has the path ${path}`);
    taken.push(path);
  }
  return own;
}
