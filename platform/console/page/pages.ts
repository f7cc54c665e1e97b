import type { Incident } from '../incidents/incident.ts';
import type { PlatformStatus } from '../status.ts';
import { AGGREGATES_PATH, SEARCH_PATH } from './address.ts';
import { AggregatesPage } from './aggregates.tsx';
import type { ConsolePage } from './extension.d.ts';
import { LedgerPage } from './ledger.tsx';
import { MapPage } from './map/page.tsx';
import { DeadLettersPage } from './queues/dead-letters.tsx';
import { ParkedPage } from './queues/parked.tsx';
import { QueuesPage } from './queues/queues.tsx';
import { WorkersPage } from './queues/workers.tsx';
import { ReplicasPage } from './replicas.tsx';
import { RoutesPage } from './routes/page.tsx';
import { SagasPage } from './sagas/page.tsx';
import { SchedulesPage } from './schedules.tsx';
import { SearchPage } from './search/page.tsx';
import { StoragePage } from './storage.tsx';
import { TracesPage } from './traces/page.tsx';
import { ViewsPage } from './views/page.tsx';

export interface ListedPage extends ConsolePage {
  /** Returns the number of items on this page that a person must handle. */
  attention?(known: { status: PlatformStatus | undefined; incidents: Incident[] }): number;
}

/** Counts the incidents whose cure is on a page. */
const curedOn =
  (path: string): ListedPage['attention'] =>
  ({ incidents }) =>
    incidents.filter(({ cure }) => cure.page.path[0] === path).length;

export const systemPages: ListedPage[] = [
  { path: 'map', title: 'Overview', Page: MapPage, attention: ({ incidents }) => incidents.length },
  { path: 'sagas', title: 'Sagas', Page: SagasPage, attention: curedOn('sagas') },
  { path: AGGREGATES_PATH, title: 'Aggregates', Page: AggregatesPage },
  { path: 'views', title: 'Views', Page: ViewsPage, attention: curedOn('views') },
  { path: 'traces', title: 'Traces', Page: TracesPage },
  { path: 'routes', title: 'Routes', Page: RoutesPage },
];

// An underscore keeps a path free for a page of the user's.
export const operationPages: ListedPage[] = [
  { path: '_workers', title: 'Workers', Page: WorkersPage, attention: curedOn('_workers') },
  { path: '_schedules', title: 'Schedules', Page: SchedulesPage, attention: curedOn('_schedules') },
  {
    path: 'queues',
    title: 'Queues',
    Page: QueuesPage,
    attention: curedOn('queues'),
  },
  {
    path: 'parked',
    title: 'Parked records',
    Page: ParkedPage,
    attention: ({ status }) => status?.groups.reduce((sum, { parked = 0 }) => sum + parked, 0) ?? 0,
  },
  {
    path: 'dead-letters',
    title: 'Dead letters',
    Page: DeadLettersPage,
    attention: ({ status }) => status?.queues.reduce((sum, { dead }) => sum + (dead ?? 0), 0) ?? 0,
  },
  { path: 'replicas', title: 'Replicas', Page: ReplicasPage, attention: curedOn('replicas') },
  { path: '_storage', title: 'Storage', Page: StoragePage },
  { path: 'ledger', title: 'Ledger', Page: LedgerPage },
];

export const builtInPages: ListedPage[] = [
  ...systemPages,
  ...operationPages,
  { path: SEARCH_PATH, title: 'Search', Page: SearchPage },
];

/**
 * Validates the user's pages at run time, since the bundler does not check types.
 * @throws Error that says what is wrong
 */
export function checkOwnPages(own: ConsolePage[]): ConsolePage[] {
  if (!Array.isArray(own)) throw new Error('their file must end with: export default pages([…])');
  const taken = builtInPages.map(({ path }) => path);
  for (const { path, title, Page } of own) {
    if (!/^[a-z0-9-]+$/.test(path ?? '') || typeof title !== 'string' || typeof Page !== 'function')
      throw new Error('each needs a path of lower-case letters, digits and hyphens, a title and a Page');
    if (taken.includes(path)) throw new Error(`another page has the path ${path}`);
    taken.push(path);
  }
  return own;
}
