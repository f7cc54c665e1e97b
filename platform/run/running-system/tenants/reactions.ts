import { LEVEL_KINDS } from '@tradewind/event-store/levels/kinds.ts';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import { readRows } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import { requireDatabaseUrl } from '../brokers.ts';
import { TenantDatabase } from './database.ts';
import { toReadable, type Ownership } from './ownership.ts';
import { queueRules } from './rules.ts';
import type { TenantSite } from './site.ts';

const { failure, receipt } = LEVEL_KINDS;

/** Lists the levels about the commands of reactions that do not tell their tenant, such as the errors that 0.6.0 has kept. */
const UNTOLD = `
  select name, split_part(name, ':', 3) as cause from levels
   where name ~ '^(${failure.name}|${receipt.name})[^:/]+:[^:/]+$' and data -> 'tenant' is null and data -> 'answer' is null`;

/**
 * Deletes what services keep about the unanswered commands of a tenant's reactions. The id of such a command has the id of its
 * event, which may be in any service, so this must run before the events are deleted.
 */
export async function forgetReactions({ services }: TenantSite, owns: Ownership): Promise<void> {
  const urls = services.flatMap(({ store, url }) => (store ? url : []));
  const ownIds = `select ${selectAttribute('id')} as id from events where ${owns.event()} and ${selectAttribute('id')} = any ($1)`;
  for (const url of urls) {
    const levels = await readRows<{ name: string; cause: string }>(url, UNTOLD);
    for (const source of levels.length > 0 ? urls : []) {
      const own = await readRows<{ id: string }>(source, ownIds, [levels.map(({ cause }) => cause)]);
      const ids = new Set(own.map(({ id }) => id));
      const names = levels.flatMap(({ name, cause }) => (ids.has(cause) ? name : []));
      await TenantDatabase.with(url, owns.name, (database) => database.deleteLevels(names));
    }
  }
}

/** Deletes what services keep about a tenant's commands in a work queue in PostgreSQL, whether their queues are declared or not. */
export async function forgetQueued({ services, reach }: TenantSite, owns: Ownership): Promise<void> {
  if (reach.topology !== 'embedded') return;
  const queue = reach.tasksUrl ?? requireDatabaseUrl(reach.databases, 'brokers');
  const lists = queueRules(owns, queue).map(
    ({ table, where }) => `select ${toReadable('task')} #>> '{envelope,id}' as id from ${table} where ${where}`,
  );
  const commands = await readRows<{ id: string }>(queue, lists.join(' union '));
  const names = commands.flatMap(({ id }) => [failure.name + id, receipt.name + id]);
  for (const { url, store } of names.length > 0 ? services : [])
    if (store) await TenantDatabase.with(url, owns.name, (database) => database.deleteLevels(names));
}
