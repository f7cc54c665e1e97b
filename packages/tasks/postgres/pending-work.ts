import type { PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';

/**
 * The queues have work while a message is ready or held, or a retry is due soon. A new dead letter counts too, since another
 * process may be able to read it.
 */
export function pendingWorkOfTasks(url: string): PendingWork {
  const tasks = schemaNamed(url, 'tasks');
  const toClauses: PendingWork['toClauses'] = ({ soon }) => [
    { kinds: [], source: `where exists (select from ${tasks}.messages)` },
    {
      kinds: ['queue'],
      name: 'q.name',
      source: `from ${tasks}.queues q where exists (select from ${tasks}.messages where queue = q.id and session is null offset 0)
        or (select min(ready_at) from ${tasks}.waiting where queue = q.id) < to_timestamp(${soon} / 1000)`,
    },
    {
      kinds: ['dead-letters'],
      name: `''`,
      source: `where exists (select from ${tasks}.queues q
        where (select at from ${tasks}.dead where queue = q.id order by id desc limit 1) > now() - interval '15 seconds')`,
    },
  ];
  return { url, toClauses };
}
