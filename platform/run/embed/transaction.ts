import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { FORMAT, FORMAT_SETTING } from '@tradewind/chassis/postgres/standard.ts';
import type { PreparedStart } from '@tradewind/core/sagas/deferred/deferred-starts.ts';
import { rowsIn, type SendStatement } from '@tradewind/core/tables/orm-statements.ts';
import { encodeTask } from '@tradewind/tasks/message.ts';
import { TASKS_CHANNEL } from '@tradewind/tasks/postgres/tasks.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import { lockOf } from '../running-system/one-database/locks.ts';
import type { OneDatabase } from '../running-system/one-database/open.ts';
import { encodeWakeup } from '../running-system/one-database/session.ts';
import { embedErrors, unavailable } from './errors.ts';

/** Identifies a database on a running server. It tells a copy from its original, and needs no right. */
const PLACE = `pg_catalog.current_database() || ' ' || extract(epoch from pg_catalog.pg_postmaster_start_time())`;

/**
 * Creates the function that stores a prepared start in an application's transaction. That transaction reads no table and
 * changes no setting but the fence's pass, so any isolation level will do. It inserts one row, and shares the lock that each transaction of a
 * service holds: only a command that stops all services waits for it, so `tradewind move` leaves no start behind.
 * The function throws CodedError `transaction-invalid`, RequestFailed `service-unavailable`, or the driver's error.
 */
export function createEnqueue({ schema, session, reach }: OneDatabase) {
  const tasks = schemaNamed(requireDatabaseUrl(reach.databases, 'brokers'), 'tasks');
  // The application's driver may parse other types in its own way, so every column is a text.
  const enter = `
    select ${PLACE} as place, pg_catalog.pg_current_xact_id()::text as id,
      pg_catalog.pg_try_advisory_xact_lock_shared(${lockOf(schema, 'fence')})::text as entered`;
  const poll = `
    select ${PLACE} as place, (select id::text from ${tasks}.queues where name = $1) as queue,
      exists (select from platform where moved is not null) as moved`;
  // Outside a transaction each statement has an id of its own, and nothing is inserted. The lateral join sets the pass first.
  const insert = `
    with stored as (
      insert into ${tasks}.messages (queue, task)
      select $1::text::int, $2::text::json where pg_catalog.pg_current_xact_id()::text = $3::text returning 1)
    select pg_catalog.pg_notify($4::text, $5::text)::text
    from pg_catalog.set_config('${FORMAT_SETTING}', '${FORMAT}', true) as pass, lateral (select from stored where pass is not null offset 0) as one`;

  return async (send: SendStatement, { queue, envelope }: PreparedStart): Promise<void> => {
    const task = encodeTask({ exchange: '', routingKey: queue, envelope });
    const [theirs] = await rowsOf<{ place: string; id: string; entered: string }>(send, enter, []);
    // The mark of a move is read after the lock is held, and outside the transaction, whose snapshot may be old.
    const [ours] = await session
      .query<{ place: string; queue: string; moved: boolean }>(poll, [queue])
      .catch((cause: unknown) => Promise.reject(unavailable('The database does not answer.', cause)));
    if (!ours || !theirs || theirs.place !== ours.place)
      throw embedErrors.error('transaction-invalid', "the transaction is on another database than the system's");
    if (theirs.entered !== 'true' || ours.moved)
      throw unavailable('An operator has stopped the services, or moved the system.');
    const wakeup = encodeWakeup(TASKS_CHANNEL, queue);
    const stored = await rowsOf(send, insert, [ours.queue, task, theirs.id, schema, wakeup]);
    if (stored.length === 0)
      throw embedErrors.error(
        'transaction-invalid',
        'no transaction is open: pass one connection after `begin`, not a pool',
      );
  };
}

async function rowsOf<Row>(send: SendStatement, text: string, values: string[]): Promise<Row[]> {
  const rows = rowsIn(await send(text, values));
  if (!rows)
    throw embedErrors.error('transaction-invalid', "the transaction's query must resolve to the rows, or to { rows }");
  return rows as Row[];
}
