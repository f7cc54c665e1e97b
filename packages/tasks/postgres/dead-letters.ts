import { encodeTask } from '../message.ts';
import type { DeadLetter, QueueDepth, Task } from '../port.ts';
import { requireQueue } from '../topology.ts';
import type { TasksDatabase } from './database.ts';
import type { TopologyCache } from './topology-cache.ts';

const DEPTHS = {
  name: 'tasks-depths',
  text: `
    with taken as (
      select queue, count(*) filter (where session is null) as ready, count(session) as unsettled from tasks.messages group by queue
    ), waiting as (
      select queue, count(*) filter (where ready_at <= now()) as due, count(*) filter (where ready_at > now()) as later
      from tasks.waiting group by queue
    ), dead as (
      select queue, count(*) as dead from tasks.dead group by queue
    )
    select q.name as queue, (coalesce(ready, 0) + coalesce(due, 0))::int as ready, coalesce(unsettled, 0)::int as unsettled,
      coalesce(later, 0)::int as retrying, coalesce(dead, 0)::int as dead
    from tasks.queues q
      left join taken on taken.queue = q.id left join waiting on waiting.queue = q.id left join dead on dead.queue = q.id
    order by q.name`,
};
const SELECT_DEAD_LETTERS = {
  name: 'tasks-letters',
  text: `
    select id::text as id, reason, attempts, (extract(epoch from at) * 1000)::float8 as at, task
    from tasks.dead where queue = $1 order by dead.id limit $2`,
};
/** The statement that redrives dead letters. They get new ids, and so go to the end of the queue. */
const REDRIVE = {
  name: 'tasks-redrive',
  text: `
    with back as (
      delete from tasks.dead where queue = $1 and ($2::bigint[] is null or id = any($2)) returning id, task
    ), given as (
      insert into tasks.messages (queue, task) select $1, task from back order by id returning id
    )
    select count(*)::int as count from given`,
};

const ADD = {
  name: 'tasks-add-dead',
  text: 'insert into tasks.dead (queue, attempts, reason, task) values ($1, $2, $3, $4)',
};
const DISCARD = {
  name: 'tasks-discard',
  text: 'delete from tasks.dead where queue = $1 and id = any($2::bigint[]) returning id',
};

export function selectQueueDepths(database: TasksDatabase): Promise<QueueDepth[]> {
  return database.rows<QueueDepth & Record<string, unknown>>(DEPTHS);
}

export async function selectDeadLetters(
  database: TasksDatabase,
  topologies: TopologyCache,
  queue: string,
  limit: number,
): Promise<DeadLetter[]> {
  const { id } = requireQueue(await topologies.refresh(), queue);
  const rows = await database.rows<Omit<DeadLetter, keyof Task> & { task: Task }>(SELECT_DEAD_LETTERS, [id, limit]);
  return rows.map(({ task, ...rest }) => ({ ...rest, ...task }));
}

export async function insertDeadLetter(
  database: TasksDatabase,
  topologies: TopologyCache,
  queue: string,
  { attempts, reason, ...task }: Omit<DeadLetter, 'id' | 'at'>,
): Promise<void> {
  const { id } = requireQueue(await topologies.refresh(), queue);
  await database.rows(ADD, [id, attempts, reason, encodeTask(task)]);
}

export async function redriveDeadLetters(
  database: TasksDatabase,
  topologies: TopologyCache,
  queue: string,
  ids: string[] | undefined,
): Promise<number> {
  const { id } = requireQueue(await topologies.refresh(), queue);
  const [row] = await database.rows<{ count: number }>(REDRIVE, [id, ids?.filter(isLetterId) ?? null]);
  return row?.count ?? 0;
}

export async function discardDeadLetters(
  database: TasksDatabase,
  topologies: TopologyCache,
  queue: string,
  ids: string[],
): Promise<number> {
  const { id } = requireQueue(await topologies.refresh(), queue);
  return (await database.rows(DISCARD, [id, ids.filter(isLetterId)])).length;
}

function isLetterId(id: string): boolean {
  return /^\d{1,18}$/.test(id);
}
