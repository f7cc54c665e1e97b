import type { System } from '@tradewind/core/systems/system.ts';
import { databasesOf } from '../../running-system/databases.ts';
import { createScramVerifier, postgresRole, type Passwords } from './accounts.ts';

/** The roles and databases that already exist on a PostgreSQL server. */
export interface PostgresContents {
  roles: string[];
  databases: string[];
}

/**
 * Builds the SQL that adds what a server lacks: a role for each service, and databases to which only that role and the
 * read-only ledger may connect.
 */
export function postgresStatements(
  system: System,
  passwords: Passwords,
  existing: PostgresContents = { roles: [], databases: [] },
): string[] {
  const databases = databasesOf(system);
  const lacksRole = (user: string) => !existing.roles.includes(postgresRole(user));
  const createRole = (user: string) =>
    `create role "${postgresRole(user)}" login password '${createScramVerifier(passwords('postgres', user))}';`;
  return [
    ...[...new Set(databases.map(({ owner }) => owner)), 'ledger'].filter(lacksRole).map(createRole),
    'alter role ledger set default_transaction_read_only = on;',
    'grant pg_read_all_data to ledger;',
    'revoke connect, temporary on database postgres, template1 from public;',
    ...databases.flatMap(({ name, owner }) => [
      ...(existing.databases.includes(name) ? [] : [`create database "${name}" owner "${postgresRole(owner)}";`]),
      `revoke connect, temporary on database "${name}" from public;`,
      `grant connect on database "${name}" to ledger;`,
    ]),
  ];
}
