import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import { runSql, type Server } from './server.ts';

export interface Contents {
  tables: number;
  events: number;
  /** The time of the last stored event. */
  newestEvent?: string | undefined;
}

const EXISTS = `select count(*) from pg_database where datname = :'name';`;
const TABLES = `select count(*) from pg_stat_user_tables;`;
/** Prints a row for each event store. The database of `serve` has one in each service's schema. */
const EVENTS = `
  select format('select count(*), (select ${selectAttribute('time').replaceAll("'", "''")} from %1$I.events order by position desc limit 1) from %1$I.events', schemaname)
  from pg_tables where tablename in ('events', 'relay_leases') group by schemaname having count(*) = 2 \\gexec`;

/** Counts a database's tables. A database that does not exist has none. */
export async function countTables(server: Server, database: string): Promise<number> {
  if ((await runSql(server, EXISTS, { name: database })) === '0') return 0;
  return Number(await runSql(server, TABLES, { database }));
}

export async function readContents(server: Server, database: string): Promise<Contents> {
  const tables = await countTables(server, database);
  const rows = tables > 0 ? await runSql(server, EVENTS, { database }) : '';
  const stores = rows.split('\n').map((row) => row.split('|'));
  return {
    tables,
    events: stores.reduce((sum, [count]) => sum + Number(count), 0),
    newestEvent: stores
      .flatMap(([, time]) => time || [])
      .sort()
      .at(-1),
  };
}
