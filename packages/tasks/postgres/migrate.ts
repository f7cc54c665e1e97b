import { migrate as run } from '@tradewind/chassis/postgres/migrate.ts';
import { asTasksError } from './failure.ts';

/** Creates or updates the tables of the queues. @throws CodedError `tasks-unavailable` */
export async function migrateTasks(url: string): Promise<void> {
  await run({
    url,
    folder: new URL('./migrations', import.meta.url),
    table: 'tasks_migrations',
    schemas: ['tasks'],
    guarded: ['exchanges', 'sessions', 'queues', 'bindings', 'topology', 'messages', 'waiting', 'dead'].map(
      (name) => `tasks.${name}`,
    ),
  }).catch((error: unknown) => {
    throw asTasksError(error);
  });
}
