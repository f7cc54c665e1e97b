import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TablesDefinition } from '../../definition.ts';
import { tableErrors } from '../../errors.ts';
import { leadingWords, splitStatements, type Statement } from '../sql-text.ts';

/** `sql` is the text whose checksum is recorded, and `source` is the file as it was written. */
export type Migration = [name: string, sql: string, source?: string];

/** Some tools keep the way back in a file beside a migration, and others below such a line in it. */
const DOWN = {
  file: /(^|[/._-])down\.sql$/i,
  section: /^\s*--\s*(down migration|migrate:down|\+(goose|migrate) down)[^]*/im,
};

/**
 * Reads the user's migrations in their order, in which 2 comes before 10. It takes the folders of Drizzle Kit and Prisma
 * as they are. Both write `"public".` for a name that has no schema, so that stands for the schema of the tables.
 * @throws CodedError `tables-refused`
 */
export function readMigrations(definition: TablesDefinition, schema: string): Migration[] {
  const folder = folderOf(definition);
  const all: Migration[] = folder === undefined ? Object.entries(definition.migrations ?? {}) : readFolder(folder);
  return all
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([name, sql]) => [name, sql.replace(DOWN.section, '').replaceAll('"public".', `"${schema}".`), sql]);
}

/** Returns the statements to run. `"public".` stays in the rows of a `copy`, and wherever no name follows it. */
export function statementsOf([, sql, source = sql]: Migration, schema: string): Statement[] {
  return splitStatements(source.replace(DOWN.section, '')).map((statement) => {
    const text = statement.text.replaceAll(/"public"\.(?=[\p{L}_"%]|'\s*\|\|)/gu, `"${schema}".`);
    return { ...statement, text, words: leadingWords(text) };
  });
}

/** Whether statements are left out below a comment that only begins like the line before a way back. */
export function dropsStatements(source: string): boolean {
  const [rest = ''] = DOWN.section.exec(source) ?? [];
  return /^\s*--\s*down migration.*\w\w/i.test(rest) && leadingWords(rest) !== '';
}

/** Lists the files that are left out as a way back, although they belong to no migration, such as `2_round_down.sql`. */
export function findLoneDownFiles(definition: TablesDefinition): string[] {
  const folder = folderOf(definition);
  const all = folder === undefined ? [] : listFolder(folder);
  return all.filter((name) => {
    const stem = /^(.+)[_-]down\.sql$/i.exec(name)?.[1];
    return stem !== undefined && !all.some((other) => other !== name && other.startsWith(stem));
  });
}

/** Lists the folder of the migrations and all that is in it, for a watcher. */
export function pathsOfMigrations(definition: TablesDefinition): string[] {
  const folder = folderOf(definition);
  return folder === undefined ? [] : ['.', ...listFolder(folder)].map((name) => path.join(folder, name));
}

function folderOf({ migrations = {} }: TablesDefinition): string | undefined {
  return 'protocol' in migrations ? fileURLToPath(String(migrations.href)) : undefined;
}

function listFolder(folder: string): string[] {
  const all = existsSync(folder + path.sep) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
  return all.filter((name) => !/(^|\/)\./.test(name));
}

function readFolder(folder: string): Migration[] {
  const files = listFolder(folder).filter((name) => /\.sql$/i.test(name) && !DOWN.file.test(name));
  if (files.length === 0) throw tableErrors.error('tables-refused', `${folder} is not a folder with .sql files`);
  return files.map((name) => [name, decode(readFileSync(path.join(folder, name)))]);
}

/** PowerShell writes UTF-16 when the output of `pg_dump` or of Prisma goes into a file. */
function decode(bytes: Buffer): string {
  const encodings: Record<string, string> = { fffe: 'utf-16le', feff: 'utf-16be' };
  return new TextDecoder(encodings[bytes.toString('hex', 0, 2)]).decode(bytes);
}
