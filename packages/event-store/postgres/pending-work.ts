import type { PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import type { Database } from './database.ts';

/**
 * Builds the SQL conditions that a poll of a store would find something. None gets slower as the history grows.
 * @param schema the store's schema. Default: that of the session
 * @param soon an expression of the time, in epoch milliseconds, before which a timer counts as due
 */
export function toPendingWorkOfStore(schema: string | undefined, soon: string): string[] {
  const at = schema === undefined ? '' : `${schema}.`;
  return [
    `exists (select from ${at}outbox_tasks)`,
    `exists (select from ${at}outbox_log)`,
    `exists (select from ${at}log_gaps)`,
    `exists (select from ${at}relay_position r, lateral (
        select position from ${at}events e where e.position > r.position order by e.position offset 0) e
      where e.position <> all(r.ahead) and not exists (select from ${at}published_ahead where id = e.position offset 0))`,
    `coalesce((select min(due_at) from ${at}timers) < ${soon}, false)`,
  ];
}

/** Describes the work of a store for a process that asks several adapters by one statement. */
export function pendingWorkOfStore(url: string): PendingWork {
  return { url, toConditions: (soon) => toPendingWorkOfStore(schemaOf(url) ?? 'public', soon) };
}

/** The channel on which a store tells its own process that timers have changed. */
export const timersChannel = (store: string): string => `timers:${store}`;

const LANE_WITHOUT_LEADER = `(select count(*) from relay_leases where lane in ('log', 'tasks') and expires_at > clock_timestamp()) < 2`;
const LOOK = {
  name: 'look',
  text: `select where ${[...toPendingWorkOfStore(undefined, '$1::bigint'), LANE_WITHOUT_LEADER].join(' or ')}`,
};

/** Whether something waits in the outbox, a lane of the relay has no leader, or a timer is due before `soon`. */
export async function hasPendingWork(database: Database, soon: number): Promise<boolean> {
  return (await database.query(LOOK, [Math.ceil(soon)])).length > 0;
}
