import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { accessOf, databaseName, hasParkingLot } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { ExcludedRecord } from '@tradewind/log/parking/port.ts';
import type { LedgerSources } from '../sources.ts';
import { standardSnapshot } from './snapshot.ts';
import { postgresStore } from './store.ts';

/** The id is found in the text, since PostgreSQL parses no JSON with a NUL in it, which a parked record may have. */
const selectSetAside = (url: string) => `
  select group_name as "group", topic, partition, record_offset::float8 as offset, key, state,
    substring(envelope::text from '"id":"([^"]*)"') as "eventId"
  from ${schemaNamed(url, 'parking')}.records order by group_name, record_id`;
/**
 * The query for a fingerprint that changes whenever the database may have been restored from a backup: when its server
 * is restarted or replaced, when the database is recreated, or when its tables are.
 */
const STAMP = `
  select concat_ws(' ', extract(epoch from pg_postmaster_start_time()),
    (select oid from pg_database where datname = current_database()),
    (select string_agg(relfilenode::text, ',' order by oid) from pg_class
      where relkind = 'r' and relpersistence = 'p' and oid >= 16384)) as stamp`;

/**
 * Reads the tables of a system on read-only connections; log and tasks through their ports.
 * @param url of a database, by the name that `accessOf` gives it.
 */
export function postgresSources(
  { services }: System,
  url: (database: string) => string,
  { log, tasks }: Pick<LedgerSources, 'log' | 'tasks'>,
): LedgerSources {
  return {
    log,
    tasks,
    store: (service) => postgresStore(url(databaseName(service))),
    async *setAside() {
      for (const own of services.filter(hasParkingLot).map(({ name }) => url(databaseName(name))))
        yield* standardSnapshot(own, (from) => from.rows<ExcludedRecord & { group: string }>(selectSetAside(own)));
    },
    async stamps() {
      const stamps: Record<string, string> = {};
      for (const name of services.flatMap((each) => Object.values(accessOf(each).databases)))
        for await (const { stamp } of standardSnapshot(url(name), (from) => from.rows<{ stamp: string }>(STAMP)))
          stamps[name] = stamp;
      return stamps;
    },
    open: (source) => source.postgres(url),
  };
}
