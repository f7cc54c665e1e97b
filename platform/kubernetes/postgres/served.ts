import type { Database } from './resources.ts';
import { runSql, type Server } from './server.ts';

/** No database has the empty home, so `serve` takes its database for a copy. Without a home, it takes it for the original. */
const ADMIT = `
  select format('update %I.platform set home = %L, generation = %L', table_schema, nullif(:'home', ''),
      nullif(current_setting('tradewind.generation', true), ''))
    from information_schema.columns where (table_name, column_name) = ('platform', 'home')
      and to_regclass(format('%I.platform_migrations', table_schema)) is not null \\gexec`;

export function isServed({ service, recoveredBy }: Pick<Database, 'service' | 'recoveredBy'>): boolean {
  return service === 'serve' && recoveredBy === undefined;
}

/**
 * Tells the processes of `serve` what a restored database is, and lets them work on it. They pause the workers of a copy.
 * Any other database stays as it is.
 */
export async function admitServed(server: Server, database: string, as: 'original' | 'copy'): Promise<void> {
  await runSql(server, ADMIT, { database, home: as === 'copy' ? '{}' : '' });
}
