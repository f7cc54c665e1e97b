import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { pageEnd } from '@tradewind/chassis/postgres/page-end.ts';
import { encodeTask } from '../message.ts';
import type { DeadLetter, QueueDepth, Task } from '../port.ts';
import type { SiftedLetters } from '../sift.ts';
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
const PAGE = 500;
const NEXT_LETTERS = 'select * from tasks.dead where queue = $1 and id > $2';
const LAST_OF_PAGE = pageEnd({
  rows: `${NEXT_LETTERS} order by id limit $3`,
  key: 'id',
  size: 'octet_length(task::text)',
});
const SELECT_DEAD_LETTERS = {
  name: 'tasks-letters',
  text: `
    select id::text as id, reason, attempts, (extract(epoch from at) * 1000)::float8 as at, task from (
      ${NEXT_LETTERS} and id <= coalesce(${LAST_OF_PAGE}, ${Number.MAX_SAFE_INTEGER}) order by id limit $3) as page
    order by page.id`,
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

type LetterRow = Omit<DeadLetter, keyof Task> & { task: Task };

export function selectQueueDepths(database: TasksDatabase): Promise<QueueDepth[]> {
  return database.rows<QueueDepth & Record<string, unknown>>(DEPTHS);
}

export async function selectDeadLetters(
  database: TasksDatabase,
  topologies: TopologyCache,
  queue: string,
  list: SiftedLetters,
): Promise<DeadLetter[]> {
  const { id } = requireQueue(await topologies.refresh(), queue);
  for (let after: string | undefined = '0'; after !== undefined && list.left > 0;) {
    const limit = Math.min(list.left, PAGE);
    const rows: LetterRow[] = await database.rows<LetterRow>(SELECT_DEAD_LETTERS, [id, after, limit]);
    for (const { task, ...rest } of rows) list.add({ ...rest, ...task });
    after = isFullPage(rows, limit) ? rows.at(-1)?.id : undefined;
  }
  return list.kept;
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
