import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { partsIn } from '@tradewind/console/system-parts.ts';
import type { RowsWithCopies } from '@tradewind/core/views/copies-route.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type { OperatorApi } from '../../api.ts';
import { formatCount } from '../../number-format.ts';
import { fetchRoutes } from '../../served-routes.ts';
import { inTurn, type Holding, type Person } from './search.ts';

/** This many events of the largest size fit into a request's body. */
const EVENTS_PER_REQUEST = 25;

/** A view that has a person's values under the key of somebody else, or that could not be searched. */
export interface ViewReport {
  view: string;
  /** The keys of the rows with such a copy. */
  keys: string[];
  error?: string;
}

/** Asks each view with personal fields for the copies that it has made of a person's events. Clean views are left out. */
export async function searchViews(api: OperatorApi, person: Person, holdings: Holding[]): Promise<ViewReport[]> {
  const events = holdings.flatMap(({ found }) =>
    found.flatMap(({ event, personal }) => (personal.length > 0 ? event : [])),
  );
  const { withPersonalRows } = partsIn(await fetchRoutes(api));
  const reports = await inTurn(withPersonalRows, (view) =>
    findCopies(api, view, person, events).then(
      (keys): ViewReport => ({ view, keys }),
      (error: unknown) => ({ view, keys: [], error: errorMessage(error) }),
    ),
  );
  return reports.filter(({ keys, error }) => keys.length > 0 || error !== undefined);
}

async function findCopies(
  api: OperatorApi,
  view: string,
  { id, tenant }: Person,
  events: Envelope[],
): Promise<string[]> {
  const query = tenant === undefined ? '' : `?tenant=${encodeURIComponent(tenant)}`;
  const found = new Set<string>();
  for (let from = 0; from < events.length; from += EVENTS_PER_REQUEST) {
    const body = { subject: id, events: events.slice(from, from + EVENTS_PER_REQUEST) };
    const { keys } = await api.request<RowsWithCopies>({ method: 'POST', path: `/views/${view}/copies${query}`, body });
    for (const key of keys) found.add(key);
  }
  return [...found];
}

export function formatView({ view, keys, error }: ViewReport): string {
  if (error !== undefined) return `The view ${view} may NOT be erased: ${error}`;
  const rows = `${formatCount(keys.length, 'row')}, such as ${escapeControls(keys[0] ?? '')}`;
  return `NOT erased: the view ${view} has a personal text under another subject in ${rows}. Correct the mark in its row, raise its version, and drop its old generations.`;
}
