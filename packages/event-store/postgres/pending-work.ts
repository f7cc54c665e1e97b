import type { WorkByPart, WorkClause } from '@tradewind/chassis/postgres/pending-work.ts';
import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import type { OutboxLane } from '../outbox.ts';
import type { Database } from './database.ts';

/** Builds, for each part of a store, the SQL conditions that its poll would find something. None gets slower as the history grows. */
function toConditionsByPart(schema: string | undefined, soon: string) {
  const at = schema === undefined ? '' : `${schema}.`;
  const hasNoLeader = (lane: OutboxLane) =>
    `not exists (select from ${at}relay_leases where lane = '${lane}' and expires_at > clock_timestamp())`;
  return {
    tasks: [`exists (select from ${at}outbox_tasks)`],
    log: [
      `exists (select from ${at}outbox_log)`,
      `exists (select from ${at}log_gaps)`,
      `exists (select from ${at}relay_position r, lateral (
          select position from ${at}events e where e.position > r.position order by e.position offset 0) e
        where e.position <> all(r.ahead) and not exists (select from ${at}published_ahead where id = e.position offset 0))`,
    ],
    timers: [`coalesce((select min(due_at) from ${at}timers) < ${soon}, false)`],
    hasNoLeader,
  };
}

/**
 * Builds the SQL conditions that a poll of a store would find something.
 * @param schema the store's schema. Default: that of the session
 * @param soon an expression of the time, in epoch milliseconds, before which a timer counts as due
 */
export function toPendingWorkOfStore(schema: string | undefined, soon: string): string[] {
  const { tasks, log, timers } = toConditionsByPart(schema, soon);
  return [...tasks, ...log, ...timers];
}

/**
 * Describes the work of a store for a process that asks several adapters by one statement.
 * @param name the store's name, from which its channels are derived
 */
export function pendingWorkOfStore(url: string, name = ''): WorkByPart {
  return {
    url,
    hints: { [timerDueSoonChannel(name)]: 'timers' },
    toConditions: (soon) => toPendingWorkOfStore(schemaOf(url) ?? 'public', soon),
    toClauses({ soon, keepsLeases }) {
      const { timers, hasNoLeader, ...lanes } = toConditionsByPart(schemaOf(url), soon);
      const ofLane = (lane: OutboxLane): WorkClause => ({
        kinds: [`outbox-${lane}`],
        source: `where ${[...lanes[lane], ...(keepsLeases ? [hasNoLeader(lane)] : [])].join(' or ')}`,
      });
      return [ofLane('tasks'), ofLane('log'), { kinds: ['timers'], source: `where ${timers.join(' or ')}` }];
    },
  };
}

/** The channel on which a store tells its own process that timers have changed. */
export const timersChannel = (store: string): string => `timers:${store}`;
/** The channel on which a store tells its own process of a new timer that may be due before the next look for work. */
export const timerDueSoonChannel = (store: string): string => `timer-due-soon:${store}`;

const { hasNoLeader } = toConditionsByPart(undefined, '');
const LOOK = {
  name: 'look',
  text: `select where ${[...toPendingWorkOfStore(undefined, '$1::bigint'), hasNoLeader('log'), hasNoLeader('tasks')].join(' or ')}`,
};

/** Whether something waits in the outbox, a lane of the relay has no leader, or a timer is due before `soon`. */
export async function hasPendingWork(database: Database, soon: number): Promise<boolean> {
  return (await database.query(LOOK, [Math.ceil(soon)])).length > 0;
}
