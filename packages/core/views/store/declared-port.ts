import { port } from '../../parts/port.ts';
import { viewErrors } from '../errors.ts';
import { DurableViews, memoryViewStore } from './memory/store.ts';
import type { ViewStore } from './port.ts';

/** A program that only declares or simulates a view needs no driver. */
const loadPostgres = () => import('./postgres/store.ts');

/** The store that all views of a service share: the schema `views` in the service's database. */
export const viewStore = port<ViewStore>('views', {
  database: 'service',
  // Rows are sealed, and an export reads them through the views' routes.
  people: 'none',
  migrate: async (url) => (await loadPostgres()).migrateViews(url),
  open: async ({ url, watch }) => (await loadPostgres()).openPostgresViewStore({ url, watch }),
  simulate: ({ durable }) => memoryViewStore(durable(() => new DurableViews())),
  errors: {
    refused: () => viewErrors.error('view-unavailable'),
    lost: () => viewErrors.error('view-unavailable', 'the answer got lost'),
  },
});
