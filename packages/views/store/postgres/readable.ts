import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import pg from 'pg';
import type { Column, Kind } from '../../indexes/kinds.ts';
import type { ViewVersion } from '../port.ts';

/** The schema of the SQL views. It has nothing else, so a reader can be given all of it. */
const SCHEMA = 'readable';

/** ISO 8601 also has the year 0 and offsets of 16 hours and more, which PostgreSQL refuses. Such a time shows as null. */
const KNOWN_TIME = `'^(?!0000)(?!.*T.*[+-](1[6-9]|2))'`;

const EXPRESSIONS: Record<Kind, (text: string, json: string) => string> = {
  integer: (text) => `${text}::bigint`,
  number: (text) => `${text}::double precision`,
  boolean: (text) => `${text}::boolean`,
  text: (text) => text,
  instant: (text) => `case when ${text} ~ ${KNOWN_TIME} then ${text}::timestamptz end`,
  date: (text) => `case when ${text} ~ ${KNOWN_TIME} then ${text}::date end`,
  texts: (_, json) =>
    `case jsonb_typeof(${json}) when 'array' then array(select jsonb_array_elements_text(${json})) end`,
  json: (_, json) => `nullif(${json}, 'null')`,
};

/** Returns the arguments of the SQL function that defines or drops the SQL view of a view. */
export function toPublishArguments(
  url: string,
  { view, version }: ViewVersion,
  columns: Column[] | undefined,
): unknown[] {
  const described = columns?.map(({ field, kind }) => {
    const name = pg.escapeLiteral(field);
    return { name: field, expression: EXPRESSIONS[kind](`(document ->> ${name})`, `(document -> ${name})`) };
  });
  return [schemaNamed(url, SCHEMA), view.replaceAll('-', '_'), view, version, described && JSON.stringify(described)];
}
