import type { Clock } from '@tradewind/chassis/clock.ts';
import { pageEnd } from '@tradewind/chassis/postgres/page-end.ts';
import type { EventStore, Timer, TimerCount } from '../port.ts';
import type { Database } from './database.ts';
import type { ScanFloor } from './scan-floor.ts';

const DUE_TIMERS = {
  name: 'due-timers',
  text: 'select id, due_at::float8 as "dueAt", data from timers where due_at <= $1 and due_at > $3 order by due_at, id limit $2',
};
const MEASURED_TIMERS = {
  name: 'measured-timers',
  text: `
    with due as (select *, row_number() over () as place from (${DUE_TIMERS.text}) as ordered)
    select id, "dueAt", data from due
    where (place > ${pageEnd({ rows: 'table due', key: 'place', size: 'length(data::text)', bytes: '$4' })}) is not true order by place`,
};
const LIST_TIMERS = {
  name: 'list-timers',
  text: 'select id, due_at::float8 as "dueAt", data from timers where id > $1 order by id limit $2',
};
const COUNT_TIMERS = {
  name: 'count-timers',
  text: `
    select text collate "C" as text, count(*)::int as timers, min(coalesce(since::float8, due_at)) as since
    from (select data #>> $1 as text, data #>> $2 as since, due_at from timers offset 0) as each_parsed_once
    where text is not null group by 1 order by 1`,
};
const HASTEN_TIMERS = { name: 'hasten-timers', text: 'update timers set due_at = $2 where due_at > $1' };

type Timers = Pick<EventStore, 'dueTimers' | 'listTimers' | 'countTimers' | 'rescheduleTimersAfter'>;

/** Reads and moves the timers of a store. Only the poll for the first due ones begins at the floor. */
export function postgresTimers(database: Database, clock: Clock, floor: ScanFloor): Timers {
  return {
    async dueTimers(now, limit, after, maxLength) {
      if (maxLength)
        return database.query<Timer>(MEASURED_TIMERS, [now, limit, after ?? Number.MIN_SAFE_INTEGER, maxLength]);
      if (after !== undefined) return database.query<Timer>(DUE_TIMERS, [now, limit, after]);
      const scan = floor.begin();
      const due = await database.query<Timer>(DUE_TIMERS, [now, limit, scan.from]);
      scan.end(Math.min(due[0]?.dueAt ?? now, clock.now()));
      return due;
    },
    listTimers: (after, limit) => database.query<Timer>(LIST_TIMERS, [after, limit]),
    countTimers: ({ text, since }) => database.query<TimerCount>(COUNT_TIMERS, [text, since]),
    async rescheduleTimersAfter(latest, dueAt) {
      await database.query(HASTEN_TIMERS, [latest, dueAt]);
      floor.lowerTo(dueAt);
    },
  };
}
