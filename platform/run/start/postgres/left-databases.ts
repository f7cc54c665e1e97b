import { EMBEDDED_PREFIX, judgeLeftDatabases, listDatabases } from '../../running-system/left-databases.ts';

/** Returns the name that a system's database has on the embedded server. */
export function nameOnServer(database: string): string {
  return `${EMBEDDED_PREFIX}${database}`;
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
  const existing = await listDatabases(url('postgres'));
  return judgeLeftDatabases({ existing, wanted, abandoned }, (name) => url(nameOnServer(name)));
}
