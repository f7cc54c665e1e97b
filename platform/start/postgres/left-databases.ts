import { judgeLeftDatabases } from '@tradewind/running-system/left-databases.ts';
import { withConnection } from '@tradewind/service-runner/postgres/with-connection.ts';

const PREFIX = 'tradewind_';

const DATABASES = `select substr(datname, length($1) + 1) as name from pg_database where starts_with(datname, $1) order by 1`;
/** Returns the name that a system's database has on the embedded server. */
export function nameOnServer(database: string): string {
  return `${PREFIX}${database}`;
}

/**
 * Works like `judgeLeftDatabases`, for all databases of the embedded server.
 * @param url returns the connection string of a database, by its name on the server.
 */
export async function checkLeftDatabases(
  url: (database: string) => string,
  wanted: string[],
  abandoned: string[],
): Promise<string[]> {
  const { rows } = await withConnection(url('postgres'), (connection) =>
    connection.query<{ name: string }>({ text: DATABASES, values: [PREFIX] }),
  );
  const existing = rows.map(({ name }) => name);
  return judgeLeftDatabases({ existing, wanted, abandoned }, (name) => url(nameOnServer(name)));
}
