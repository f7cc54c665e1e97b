import { openKeyStore } from '@tradewind/core/privacy/keys/open.ts';
import { migrateViews } from '@tradewind/core/views/store/postgres/store.ts';
import { migrate as migrateEventStore } from '@tradewind/event-store/postgres/migrate.ts';
import { migrateClosures } from '@tradewind/host/tenants/closures.ts';
import { migrate as migrateParking } from '@tradewind/log/parking/postgres/migrate.ts';
import { migrate as migrateLog } from '@tradewind/log/postgres/migrate.ts';
import { migratePlatform } from '@tradewind/run/running-system/one-database/served-system.ts';
import { migrateTasks } from '@tradewind/tasks/postgres/migrate.ts';

/** Each folder that has `migrations/`, with the function by which a process runs them. */
export const adapters: Record<string, (url: string) => Promise<void>> = {
  'packages/event-store/postgres': migrateEventStore,
  'packages/log/postgres': migrateLog,
  'packages/log/parking/postgres': migrateParking,
  'packages/tasks/postgres': migrateTasks,
  'packages/core/views/store/postgres': migrateViews,
  'packages/core/privacy/keys/postgres': async (url) => (await openKeyStore(url)).close(),
  'packages/host/tenants': migrateClosures,
  'platform/run/running-system/one-database': migratePlatform,
};
