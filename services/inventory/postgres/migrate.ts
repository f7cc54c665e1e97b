import { migrate as run } from 'tradewind/chassis/postgres/migrate.ts';
import { migrate as migrateStore } from 'tradewind/event-store/postgres/migrate.ts';

/** Brings the store of inventory up to date. */
export async function migrate(url: string): Promise<void> {
  await migrateStore(url);
  await run({ url, folder: new URL('./migrations', import.meta.url), table: 'inventory_migrations' });
}
