import type { PendingWork, WorkClause } from '@tradewind/chassis/postgres/pending-work.ts';
import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import type { OutboxLane } from '../outbox.ts';

/**
 * A store has work while something waits in its outbox, a timer is due soon, or a backlog has changed.
 * @param keepsLeases whether a lane of the outbox must have a leader even without work
 */
export function pendingWorkOfStore(url: string, keepsLeases = false): PendingWork {
  const schema = schemaOf(url);
  const at = schema === undefined ? '' : `${schema}.`;
  const ofLane = (lane: OutboxLane, ...conditions: string[]): WorkClause => {
    const hasNoLeader = `not exists (select from ${at}relay_leases where lane = '${lane}' and expires_at > clock_timestamp())`;
    return {
      kinds: [`outbox-${lane}`],
      source: `where ${[...conditions, ...(keepsLeases ? [hasNoLeader] : [])].join(' or ')}`,
    };
  };
  const toClauses: PendingWork['toClauses'] = ({ soon }) => [
    ofLane('tasks', `exists (select from ${at}outbox_tasks)`),
    ofLane(
      'log',
      `exists (select from ${at}outbox_log)`,
      `exists (select from ${at}log_gaps)`,
      `exists (select from ${at}relay_position r, lateral (
          select position from ${at}events e where e.position > r.position order by e.position offset 0) e
        where e.position <> all(r.ahead) and not exists (select from ${at}published_ahead where id = e.position offset 0))`,
    ),
    { kinds: ['timers'], source: `where coalesce((select min(due_at) from ${at}timers) < ${soon}, false)` },
    { kinds: ['backlog'], name: 'queue', stamp: 'changes::text', source: `from (${selectQueues(at)}) queues` },
  ];
  return { url, toClauses };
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
