import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';

const TENANT = `coalesce(envelope ->> 'tenant', '')`;
/** Every event meets this condition. It keeps the planner from taking the index of tenants for the store's own statements. */
const ANY_EVENT = `stream <> ''`;
/** The strings and numbers in an event's data, at any depth. */
export const VALUES = `jsonb_path_query_array((envelope -> 'data')::jsonb, 'strict $.** ? (@.type() == "string" || @.type() == "number")')`;

/** These indexes slow appends, so no migration makes them. A search finds the same events without them. */
const INDEXES = {
  events_by_tenant: `((${TENANT}), position) where ${ANY_EVENT}`,
  // The append that fills the pending list must empty it, so that list is short.
  events_by_value: `using gin ((${VALUES}) jsonb_path_ops) with (gin_pending_list_limit = 64)`,
};
export type SearchIndex = keyof typeof INDEXES;

/** A table up to this size is indexed at once, while appends wait. */
const SMALL_BYTES = 1_000_000;
const POLL_EVERY_MS = 10_000;
const AFTER_FAILURE_MS = 600_000;

/** Returns the condition that `events_by_tenant` serves. @param tenant a valid id, or undefined for events without one */
export function isOfTenant(tenant = ''): string {
  return `${TENANT} = '${tenant}' and ${ANY_EVENT}`;
}

/** Returns a query that has a row if the index is ready for use. */
export function selectIfBuilt(index: SearchIndex): string {
  return `select from pg_index where indexrelid = to_regclass('${index}') and indisvalid`;
}

/** Builds the indexes that a store lacks. A large table gets them in the background, beside its appends. */
export async function buildSearchIndexes(
  url: string,
  indexes: SearchIndex[],
  { clock, logger }: Pick<ServiceRuntime, 'clock' | 'logger'>,
): Promise<{ close(): Promise<void> }> {
  const stopping = new AbortController();
  let client: StandardClient | undefined;
  const attempt = async (build: typeof buildAtOnce): Promise<boolean> => {
    client = new StandardClient({ url, queryTimeoutMs: 0 });
    try {
      await client.openSession({ application_name: 'tradewind indexes', max_parallel_maintenance_workers: '0' });
      for (const index of indexes)
        if (!(await hasRow(client, selectIfBuilt(index))) && !(await build(client, index))) return false;
      return true;
    } finally {
      await client.end();
    }
  };
  const pause = (ms: number) => clock.sleep(ms, stopping.signal).then(() => !stopping.signal.aborted);
  const loop = async () => {
    while (await pause(POLL_EVERY_MS))
      try {
        if (await attempt(buildConcurrently)) return logger.info({ indexes }, 'the events are indexed for exports');
      } catch (err) {
        if (!stopping.signal.aborted)
          logger.warn({ err }, 'the events cannot be indexed yet, so exports read them all');
        await pause(AFTER_FAILURE_MS);
      }
  };
  if (indexes.length > 0 && !(await attempt(buildAtOnce).catch(() => false))) void loop();
  return { close: async () => (stopping.abort(), client?.end()) };
}

async function buildAtOnce(client: StandardClient, index: SearchIndex): Promise<boolean> {
  if (await hasRow(client, `select where pg_table_size('events') > ${SMALL_BYTES}`)) return false;
  await client.query(`set local lock_timeout = '100ms'; create index ${index} on events ${INDEXES[index]}`);
  return true;
}

/** A database builds one index at a time. A build that was cut off has left an invalid index. */
async function buildConcurrently(client: StandardClient, index: SearchIndex): Promise<boolean> {
  if (!(await hasRow(client, 'select where pg_try_advisory_lock(1702260330, 0)'))) return false;
  if (await hasRow(client, selectIfBuilt(index))) return true;
  await client.query(`drop index concurrently if exists ${index}`);
  await client.query(`create index concurrently ${index} on events ${INDEXES[index]}`);
  return true;
}

async function hasRow(client: StandardClient, query: string): Promise<boolean> {
  return (await client.query(query)).rowCount === 1;
}
