import { decodeTask } from '@tradewind/tasks/message.ts';
import type { HeldTask } from '@tradewind/tasks/rabbitmq/held-task.ts';
import type { Session } from '../session.ts';

export interface QueueCount {
  queue: string;
  /** The tasks that are ready, being handled, or delayed. */
  waiting: number;
  dead: number;
}

interface Row extends Omit<HeldTask, 'exchange' | 'routingKey' | 'envelope' | 'place' | 'reason'> {
  id: string;
  task: string;
  reason: string | null;
  delayMs: number;
  diedAt: number | null;
}

const PAGE = 200;
/** The condition for the start of a saga whose id or key another request has taken. No redrive can end it. */
const HOPELESS = `q.name like '%.starts' and reason ~ '^(saga-exists|idempotency-key-reused):'`;

/** Reads the work queue in the old database. Temporary queues are left out: they end with their process. */
export class OldQueues {
  readonly #session: Session;
  readonly #schema: string;

  /** @param schema the quoted name of the work queue's schema */
  constructor(session: Session, schema: string) {
    this.#session = session;
    this.#schema = schema;
  }

  counts(): Promise<QueueCount[]> {
    const count = (table: string, condition = 'true') =>
      `(select count(*)::float8 from ${this.#schema}.${table} where queue = q.id and ${condition})`;
    return this.#session.rows<QueueCount>(`
      select name as queue, ${count('messages')} + ${count('waiting')} as waiting, ${count('dead', `not (${HOPELESS})`)} as dead
      from ${this.#schema}.queues q where owner is null order by name`);
  }

  /** Passes all tasks to `take`, a page at a time, and those of a queue in their order. */
  async readAll(take: (tasks: HeldTask[]) => Promise<void>): Promise<void> {
    const session = this.#session;
    await session.transaction(async () => {
      await session.run(`declare held no scroll cursor for ${selectTasks(this.#schema)}`);
      for (let rows; (rows = await session.rows<Row>(`fetch ${PAGE} from held`)).length > 0;)
        await take(rows.map(toHeldTask));
    });
  }
}

/** A task that a session still holds was in the hands of a process that did not stop, and counts as redelivered. */
function selectTasks(schema: string): string {
  return `
    select q.name as queue, t.id::text, attempt, retries, redelivered, reason, "delayMs", "diedAt", task::text
    from (
      select queue, id, attempt, retries, redelivered or session is not null as redelivered, null as reason,
        0::float8 as "delayMs", null::float8 as "diedAt", task
      from ${schema}.messages
      union all
      select queue, id, attempt, retries, redelivered, reason, extract(epoch from ready_at - now()) * 1000, null, task
      from ${schema}.waiting
      union all
      select queue, id, attempts, 0, false, reason, 0, floor(extract(epoch from at) * 1000), task from ${schema}.dead
    ) t join ${schema}.queues q on q.id = t.queue
    where q.owner is null order by q.name, greatest("delayMs", 0), t.id`;
}

function toHeldTask({ id, task, reason, delayMs, diedAt, ...counts }: Row): HeldTask {
  const sent = decodeTask(task);
  const redelivered = counts.redelivered || sent.redelivered === true;
  const held = { ...sent, ...counts, redelivered, reason: reason ?? undefined };
  if (diedAt !== null) return { ...held, place: { type: 'dead', id, at: diedAt } };
  return { ...held, place: delayMs > 0 ? { type: 'delayed', delayMs } : { type: 'ready' } };
}
