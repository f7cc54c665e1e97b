// Shell commands for PostgreSQL's container, which run as its superuser.

/** Dumps one database after the other, so that each dump shows another moment. */
export function dumpCommands(databases: string[]): string[] {
  return databases.map((name) => `pg_dump --format custom --file /tmp/${name}.dump ${name}`);
}

/**
 * Recreates the databases from their dumps. Their owners cannot log in meanwhile, so that no service writes to a
 * half-restored database.
 */
export function replaceCommands(databases: string[]): string[] {
  const names = databases.map((name) => `'${name}'`).join(', ');
  const setOwners = (right: string) =>
    `printf '%s\\n' "select format('alter role %s ${right}', datdba::regrole) from pg_database where datname in (${names}) \\\\gexec" | psql --set ON_ERROR_STOP=1`;
  return [
    setOwners('nologin'),
    ...databases.map((name) => `dropdb --force ${name}`),
    ...databases.map((name) => `pg_restore --create --exit-on-error --dbname postgres /tmp/${name}.dump`),
    setOwners('login'),
  ];
}
