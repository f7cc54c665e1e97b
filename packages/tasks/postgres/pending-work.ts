import type { PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';

/** The queues have work while a message is ready or held, or a retry is due soon. */
export function pendingWorkOfTasks(url: string): PendingWork {
  const tasks = schemaNamed(url, 'tasks');
  return {
    url,
    toConditions: (soon) => [
      `exists (select from ${tasks}.messages)`,
      `exists (select from ${tasks}.queues q where (select min(ready_at) from ${tasks}.waiting where queue = q.id)
        < to_timestamp(${soon} / 1000))`,
    ],
  };
}
