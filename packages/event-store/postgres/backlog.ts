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
import type { Database, Statement } from './database.ts';

const VIEW = { name: 'view-backlog', text: 'select view_backlog($1, $2) as view' };
const STEP = { name: 'step-backlog', text: 'select view, claimed from step_backlog($1, $2, $3, $4)' };
/** Selects the row of a queue, without passing the dead versions of its earlier generations. */
const rowOf = (queue: string) =>
  `(select * from backlog_queues where queue = ${queue} collate "C" order by generation desc limit 1)`;
const OF_QUEUE = 'queue = known.queue and generation = known.generation';
const SUMMARIZE = {
  name: 'summarize-backlogs',
  text: `
    select greatest(backlog_now() + coalesce(known.ahead_ms, 0), known.changed_at) as now, coalesce(known.ahead_ms, 0) as "aheadMs",
      coalesce(known.state, '{}') as state,
      (select count(*)::int from backlog where ${OF_QUEUE} and length(holder) > 0) as held,
      (select coalesce(json_object_agg(waits_for, total), '{}') from (
        select waits_for, sum(n) as total from (
          select split_part(key, ' ', 2) as waits_for, value::int as n from jsonb_each_text(known.counts)
          union all
          select backlog_word(waits_for, is_behind, lane), -1 from backlog where ${OF_QUEUE} and length(holder) > 0
        ) parts group by waits_for having sum(n) > 0) totals) as counts,
      (select since from backlog where ${OF_QUEUE} and since > 0 and coalesce(holder, '') = '' order by since limit 1) as since,
      (select notes ->> 'error' from backlog where ${OF_QUEUE} and notes ->> 'failedAt' is not null
        order by (notes ->> 'failedAt')::float8 desc limit 1) as error
    from unnest($1::text[]) with ordinality asked(queue, k) left join lateral ${rowOf('asked.queue')} known on true
    order by asked.k`,
};
const SIZES = {
  name: 'size-backlogs',
  text: `
    select coalesce((
      select sum(value::int)::int from ${rowOf('asked.queue')} known, jsonb_each_text(known.counts)
      where exists (select from backlog where id = asked.id collate "C" and queue = asked.queue collate "C" offset 0)), 0) as answer
    from unnest($1::text[], $2::text[]) with ordinality asked(queue, id, k) order by k`,
};
const HAS_STREAMS = {
  name: 'has-streams-in-backlogs',
  text: `
    select exists (
      select from ${rowOf('asked.queue')} known, lateral (
        select from backlog where stream = asked.stream collate "C" and ${OF_QUEUE} and tie > '-infinity' limit 1) found) as answer
    from unnest($1::text[], $2::text[]) with ordinality asked(queue, stream, k) order by k`,
};
const LIST = {
  name: 'list-backlog',
  text: `
    with next as (
      select *, row_number() over () as place from (
        select id, since, task from backlog
        where queue = $1 and generation = (select generation from ${rowOf('$1::text')} known) and since > 0 and (since, id) > ($2, $3)
        order by since, id limit $4) as ordered)
    select id, since, task from next
    where (place > ${pageEnd({ rows: 'table next', key: 'place', size: 'octet_length(task::text)' })}) is not true order by place`,
};

/** Lists each `queue` of a store with the number of its backlog's `commands`, also if no worker takes them any more. */
export const COUNT_BACKLOGS =
  'select queue, sum(value::int)::int as commands from backlog_queues, jsonb_each_text(counts) group by queue';

interface Stepped {
  view: Omit<BacklogView, 'claimed'> & { isClockSetBack: boolean };
  claimed?: BacklogView['claimed'] | null;
}

export function postgresBacklogs(database: Database): Backlogs {
  const sizes = askInBatches<number>(database, SIZES);
  const streams = askInBatches<boolean>(database, HAS_STREAMS);
  const run = async (statement: Statement, values: unknown[]) => {
    const [stepped] = (await database.query<Stepped>(statement, values)) as [Stepped];
    const { isClockSetBack, ...view } = stepped.view;
    return { isClockSetBack, view: { ...view, claimed: stepped.claimed ?? [] } };
  };
  return {
    sizeOfBacklogWith: (queue, id) => sizes.add([queue, id]),
    hasStreamInBacklog: (queue, stream) => streams.add([queue, stream]),
    async stepBacklog(queue, step) {
      const read = hasChanges(step) ? undefined : await run(VIEW, [queue, step.want ?? 0]);
      // The backlog's clock would stand still until the server's has caught up, unless a step stores the difference.
      if (read && !read.isClockSetBack) return read.view;
      return (await run(STEP, [queue, ...toParameters(step)])).view;
    },
    summarizeBacklogs: (queues) => database.query<BacklogSummary>(SUMMARIZE, [queues]),
    listBacklog: (queue, after, limit) =>
      database.query<ListedCommand>(LIST, [queue, after?.since ?? 0, after?.id ?? '', limit]),
  };
}

/** Returns a batcher for a statement that has one `answer` for each queue and name. */
function askInBatches<Answer>(database: Database, statement: Statement) {
  return new Batcher({
    async send(asked: [queue: string, name: string][]) {
      const values = [asked.map(([queue]) => queue), asked.map(([, name]) => name)];
      return (await database.query<{ answer: Answer }>(statement, values)).map(({ answer }) => answer);
    },
    weigh: () => 1,
    maxWeight: 1_000,
  });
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
