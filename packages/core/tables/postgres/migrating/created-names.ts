import { splitStatements, unquote } from '../sql-text.ts';
import type { Migration } from './files.ts';

/** An object that the text of a migration creates. */
export interface CreatedName {
  catalog: string;
  /** Undefined for a kind of object that is in no schema. */
  schema: string | undefined;
  name: string;
  /** False after `if not exists`, since the object may have been there before. */
  isCertain: boolean;
}

const IN_SCHEMAS: Record<string, string> = {
  table: 'pg_class',
  view: 'pg_class',
  sequence: 'pg_class',
  function: 'pg_proc',
  procedure: 'pg_proc',
};
const CATALOGS: Record<string, string> = {
  ...IN_SCHEMAS,
  extension: 'pg_extension',
  publication: 'pg_publication',
  server: 'pg_foreign_server',
  'event trigger': 'pg_event_trigger',
};

const NAME = '(?:"[^"]*")+|[^ ]+';
const KIND = `(?:(?:or replace|unlogged|materialized|foreign|recursive) )*(?<kind>${Object.keys(CATALOGS).join('|')})`;
const CREATE = new RegExp(`^create ${KIND} (?<maybe>if not exists )?(?:(?<schema>${NAME}) \\. )?(?<name>${NAME})`);
const MOVE = new RegExp(`^alter ${KIND} (?<name>${NAME}) set schema (?<schema>${NAME})`);
const SEARCH_PATH = new RegExp(`^set (?:local |session )?search_path (?:to|=) (${NAME})`);

/** Lists what a migration creates, as far as the beginnings of its statements say. */
export function createdNamesIn([, sql]: Migration, ownSchema: string): CreatedName[] {
  let current = ownSchema;
  return splitStatements(sql).flatMap(({ words }) => {
    current = SEARCH_PATH.exec(words)?.[1]?.replaceAll("'", '"') ?? current;
    const groups = (CREATE.exec(words) ?? MOVE.exec(words))?.groups;
    return groups ? toCreatedName(groups, current) : [];
  });
}

function toCreatedName({ kind = '', name = '', schema, maybe }: Record<string, string>, current: string): CreatedName {
  return {
    catalog: CATALOGS[kind] ?? '',
    schema: kind in IN_SCHEMAS ? unquote(schema ?? current) : undefined,
    name: unquote(name),
    isCertain: !maybe,
  };
}
