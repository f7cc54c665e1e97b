import { migrate as run } from '@tradewind/chassis/postgres/migrate.ts';

const GUARDED = `
  events outbox_log outbox_tasks relay_leases relay_position published_ahead pinned_partitions
  inbox answers timers snapshots levels tombstones backlog backlog_lines backlog_queues`
  .trim()
  .split(/\s+/);

/** Brings the tables of an event store up to date. */
export function migrate(url: string): Promise<void> {
  return run({
    url,
    folder: new URL('./migrations', import.meta.url),
    table: 'event_store_migrations',
    guarded: GUARDED,
  });
}
