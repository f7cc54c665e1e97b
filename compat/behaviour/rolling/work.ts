import type { ServiceProcess } from '@tradewind/compose/fleet/service-process.ts';
import type { Version } from '../../../test/bed/versions.ts';
import { sql } from '../../../test/harness/database.ts';

/** SQL that makes the stores record which version appends, since no metric says which process handled a command. */
const NOTE_APPENDS = `
  create table noted_appends (version text);
  create function note_append() returns trigger language plpgsql as $$
  begin
    insert into noted_appends values (current_setting('compat.version'));
    return new;
  end $$;
  create trigger note_append after insert on events for each row execute function note_append();`;

/**
 * How each service's work is counted: by the metric lines that `samples` matches, or else by the events it has stored.
 */
export const workOf: Record<string, { unit: string; samples?: RegExp }> = {
  customers: { unit: 'events stored' },
  inventory: { unit: 'events stored' },
  payments: { unit: 'events stored' },
  notifications: { unit: 'notifications', samples: /^tradewind_notifications_total\b/ },
  'order-history': { unit: 'events folded', samples: /^tradewind_history_events_folded_total\b/ },
  orders: { unit: 'sagas ended', samples: /^sagas_ended_total\b/ },
  gateway: { unit: 'orders accepted', samples: /^http_requests_total\{.*status="202"/ },
};

const markOf = ({ name }: Version) => name.replaceAll(/\W/g, '_');

/** Returns a database URL whose sessions say which version they belong to. */
export function markedAs(version: Version, url: string): string {
  return `${url}${url.includes('?') ? '&' : '?'}options=${encodeURIComponent(`-c compat.version=${markOf(version)}`)}`;
}

/** Starts recording which version appends. Call it once, after the services have created their tables. */
export async function startNotingAppends(databaseUrl: (name: string) => string): Promise<void> {
  for (const [service, { samples }] of Object.entries(workOf))
    if (!samples) await sql(databaseUrl(service), NOTE_APPENDS);
}

/**
 * Returns a count that grows while the process works. Only the difference between two counts of one process has a
 * meaning.
 */
export async function countWork(
  { service, admin }: ServiceProcess,
  version: Version,
  databaseUrl: (name: string) => string,
): Promise<number> {
  const { samples } = workOf[service] ?? {};
  if (!samples) {
    const count = `select count(*)::int from noted_appends where version = '${markOf(version)}'`;
    return (await sql<{ count: number }>(databaseUrl(service), count))[0]?.count ?? 0;
  }
  const metrics = await (await fetch(`${admin}/metrics`, { headers: { connection: 'close' } })).text();
  const lines = metrics.split('\n').filter((line) => samples.test(line));
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}
