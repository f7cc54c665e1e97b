import type { Clock } from '@tradewind/chassis/clock.ts';
import type { PendingWork, WorkClause } from '@tradewind/chassis/postgres/pending-work.ts';
import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { ScanFloor, type FloorScan } from './scan-floor.ts';

/** A store has work while something waits in its outbox, a timer is due soon, or a backlog has changed. */
export function pendingWorkOfStore(url: string, clock: Clock, timersFloor: ScanFloor): PendingWork {
  const schema = schemaOf(url);
  const at = schema === undefined ? '' : `${schema}.`;
  const tasksFloor = new ScanFloor(clock);
  // Where relays keep their leases, a lane must have a leader even without work.
  const withoutLeader = (clock.scheduling?.keepsLeases ? (['tasks', 'log'] as const) : []).map((lane): WorkClause => ({
    kinds: [`outbox-${lane}`],
    source: `where not exists (select from ${at}relay_leases where lane = '${lane}' and expires_at > clock_timestamp())`,
  }));
  const toClauses: PendingWork['toClauses'] = ({ soon, bind }) => {
    const tasks = tasksFloor.begin();
    const timers = timersFloor.begin();
    const firstTask = `select id from ${at}outbox_tasks where id > ${bind(tasks.from)}::bigint order by id limit 1`;
    const firstTimer = `select due_at from ${at}timers
      where due_at > ${bind(timers.from)}::bigint and due_at < ${soon}::bigint order by due_at limit 1`;
    return [
      { kinds: ['outbox-tasks'], ...findFirst(tasks, firstTask, `select last_value from ${at}positions`) },
      {
        kinds: ['outbox-log'],
        source: `where exists (select from ${at}outbox_log) or exists (select from ${at}log_gaps)
          or exists (select from ${at}relay_position r, lateral (
            select position from ${at}events e where e.position > r.position order by e.position offset 0) e
          where e.position <> all(r.ahead) and not exists (select from ${at}published_ahead where id = e.position offset 0))`,
      },
      ...withoutLeader,
      { kinds: ['timers'], ...findFirst(timers, firstTimer, `select ${bind(clock.now())}::float8`) },
      { kinds: ['backlog'], name: 'queue', stamp: 'changes::text', source: `from (${selectQueues(at)}) queues` },
    ];
  };
  return { url, toClauses };
}

/**
 * Returns a clause that has work if a table has a row above its floor.
 * @param first selects the value of the first such row
 * @param end selects the value from which on rows can still appear
 */
function findFirst(scan: FloorScan, first: string, end: string): Omit<WorkClause, 'kinds'> {
  function isWork(detail: unknown): boolean {
    const [found, reached] = detail as [number | null, number];
    scan.end(Math.min(found ?? reached, reached));
    return found !== null;
  }
  return { source: '', judged: { detail: `json_build_array((${first}), (${end}))`, isWork } };
}

/** Goes from the row of one backlog to the next by their index, and so passes none of the dead versions that an old snapshot keeps. */
function selectQueues(at: string): string {
  const last = (where: string) =>
    `(select queue, changes from ${at}backlog_queues ${where} order by queue desc, generation desc limit 1)`;
  return `
    with recursive found as (
      ${last('')} union all select next.* from found, lateral ${last('where queue < found.queue')} next)
    table found`;
}
