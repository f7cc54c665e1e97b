import { sql } from '../../../harness/database.ts';
import type { Design } from '../../design/design.ts';
import { servicesOf } from '../../design/lookups.ts';
import type { StoredEvent } from '../../oracles/facts.ts';
import type { Client } from '../client.ts';

/** Reads all events as a listener would. The log may have one twice. */
export async function readEvents(client: Client, design: Design): Promise<StoredEvent[]> {
  const events = new Map<string, StoredEvent>();
  for (const service of servicesOf(design)) {
    for (let from = 'from=beginning'; ;) {
      const { status, text } = await client.send({
        method: 'GET',
        path: `/log/${service}?upcast=false&${from}`,
        tenant: undefined,
      });
      // A service that only has views has no log.
      if (status === 404) break;
      if (status !== 200) throw new Error(`the log of ${service} answers ${text}`);
      const page = JSON.parse(text) as { events: (StoredEvent & { id: string })[]; nextCursor: string; more: boolean };
      for (const event of page.events) events.set(`${service} ${event.id}`, event);
      if (!page.more) break;
      from = `cursor=${page.nextCursor}`;
    }
  }
  return [...events.values()];
}

function listTables(url: string, name = '%'): Promise<{ name: string }[]> {
  const text = `select oid::regclass::text as name from pg_class
    where relkind = 'r' and relnamespace::regnamespace::text like 'tradewind%' and relname like $1`;
  return sql(url, text, [name]);
}

async function countRows(url: string, table: string, condition: string, values: string[] = []): Promise<number> {
  const [row] = await sql<{ count: number }>(url, `select count(*)::int from ${table} t where ${condition}`, values);
  return row!.count;
}

/** Lists the tables that have a text in some row, also as bytes. */
export async function findText(url: string, text: string): Promise<string[]> {
  const found: string[] = [];
  const condition = 'strpos(t::text, $1) > 0 or strpos(t::text, $2) > 0';
  for (const { name } of await listTables(url))
    if ((await countRows(url, name, condition, [text, Buffer.from(text).toString('hex')])) > 0) found.push(name);
  return found;
}

/** Lists the tables that have commands which wait, or timers that are due within a minute. */
export async function findWaitingWork(url: string): Promise<string[]> {
  const conditions = {
    backlog: 'true',
    messages: 'true',
    outbox_tasks: 'true',
    timers: 'due_at < extract(epoch from now()) * 1000 + 60000',
  };
  const found: string[] = [];
  for (const [table, condition] of Object.entries(conditions))
    for (const { name } of await listTables(url, table))
      if ((await countRows(url, name, condition)) > 0) found.push(name);
  return found;
}
