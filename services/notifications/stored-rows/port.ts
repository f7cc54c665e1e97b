import { port } from 'tradewind';
import { migrate, openStoredRows, type StoredRows } from './postgres/rows.ts';

/** The port to the table in which the releases up to 0.8.0 have stored notifications. A new shop has no rows there. */
export const storedRows = port<StoredRows>('stored-rows', {
  database: 'service',
  people: 'none',
  migrate,
  open: openStoredRows,
  simulate: () => ({ page: async () => [] }),
});
