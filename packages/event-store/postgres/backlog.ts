import { pageEnd } from '@tradewind/chassis/postgres/page-end.ts';
import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import {
  hasChanges,
  type Backlogs,
  type BacklogStep,
  type BacklogSummary,
  type BacklogView,
  type ListedCommand,
} from '../backlog.ts';
import type { Database } from './database.ts';

const VIEW = { name: 'view-backlog', text: 'select view_backlog($1, $2) as view' };
const STEP = { name: 'step-backlog', text: 'select view, claimed from step_backlog($1, $2, $3, $4)' };
const SUMMARIZE = {
  name: 'summarize-backlogs',
  text: `
    select backlog_now() as now, coalesce(known.state, '{}') as state,
      (select count(*)::int from backlog where queue = asked.queue and length(holder) > 0) as held,
      (select coalesce(json_object_agg(waits_for, total), '{}') from (
        select waits_for, sum(n) as total from (
          select split_part(key, ' ', 2) as waits_for, value::int as n from jsonb_each_text(known.counts)
          union all
          select waits_for, -1 from backlog where queue = asked.queue and length(holder) > 0
        ) parts group by waits_for having sum(n) > 0) totals) as counts,
      (select since from backlog where queue = asked.queue and since > 0 and coalesce(holder, '') = '' order by since limit 1) as since,
      (select notes ->> 'error' from backlog where queue = asked.queue and notes ->> 'failedAt' is not null
        order by (notes ->> 'failedAt')::float8 desc limit 1) as error
    from unnest($1::text[]) with ordinality asked(queue, k) left join backlog_queues known on known.queue = asked.queue collate "C"
    order by asked.k`,
};
const SIZES = {
  name: 'size-backlogs',
  text: `
    select coalesce((
      select sum(value::int)::int from backlog_queues known, jsonb_each_text(known.counts)
      where known.queue = asked.queue collate "C"
        and exists (select from backlog where id = asked.id collate "C" and queue = asked.queue collate "C" offset 0)), 0) as size
    from unnest($1::text[], $2::text[]) with ordinality asked(queue, id, k) order by k`,
};
const LIST = {
  name: 'list-backlog',
  text: `
    with next as (
      select *, row_number() over () as place from (
        select id, since, task from backlog where queue = $1 and since > 0 and (since, id) > ($2, $3) order by since, id limit $4) as ordered)
    select id, since, task from next
    where (place > ${pageEnd({ rows: 'table next', key: 'place', size: 'octet_length(task::text)' })}) is not true order by place`,
};

/** Lists each `queue` of a store with the number of its backlog's `commands`, also if no worker takes them any more. */
export const COUNT_BACKLOGS =
  'select queue, sum(value::int)::int as commands from backlog_queues, jsonb_each_text(counts) group by queue';

type Stepped = { view: Omit<BacklogView, 'claimed'>; claimed?: BacklogView['claimed'] | null };

export function postgresBacklogs(database: Database): Backlogs {
  const sizes = new Batcher({
    async send(asked: { queue: string; id: string }[]) {
      const values = [asked.map(({ queue }) => queue), asked.map(({ id }) => id)];
      return (await database.query<{ size: number }>(SIZES, values)).map(({ size }) => size);
    },
    weigh: () => 1,
    maxWeight: 1_000,
  });
  return {
    sizeOfBacklogWith: (queue, id) => sizes.add({ queue, id }),
    async stepBacklog(queue, step) {
      const [{ view, claimed }] = (await (hasChanges(step)
        ? database.query<Stepped>(STEP, [queue, ...toParameters(step)])
        : database.query<Stepped>(VIEW, [queue, step.want ?? 0]))) as [Stepped];
      return { ...view, claimed: claimed ?? [] };
    },
    summarizeBacklogs: (queues) => database.query<BacklogSummary>(SUMMARIZE, [queues]),
    listBacklog: (queue, after, limit) =>
      database.query<ListedCommand>(LIST, [queue, after?.since ?? 0, after?.id ?? '', limit]),
  };
}

/** The messages go apart as text, since PostgreSQL takes apart no JSON that has a NUL in it. */
function toParameters(step: BacklogStep): [step: string, ids: string[], tasks: string[]] {
  const { remove = [], putBack = [], release = [], add = [], recheck = [] } = step;
  const fields = { ...step, add: add.map((row) => ({ ...row, task: undefined })) };
  const given = Object.entries(fields).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  return [
    JSON.stringify(Object.fromEntries(given)),
    [...remove, ...recheck, ...[...putBack, ...release, ...add].map(({ id }) => id)],
    add.map(({ task }) => JSON.stringify(task)),
  ];
}
