import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import pg from 'pg';
import type { Column, Kind } from '../../indexes/kinds.ts';
import type { ViewVersion } from '../port.ts';

/** The schema of the SQL views. It has nothing else, so a reader can be given all of it. */
const SCHEMA = 'readable';

/** ISO 8601's year 0 is PostgreSQL's year 1 BC. */
const withEra = (text: string) => `regexp_replace(${text}, '^0000(.*)', E'0001\\\\1 BC')`;

/**
 * PostgreSQL refuses offsets of 16 hours and more, and very many digits of a second, which ISO 8601 allows. So the
 * offset is subtracted here, and the digits are cut to nine.
 */
function toInstant(text: string): string {
  const wallTime = withEra(`substring(${text} from '^.{10}T[0-9:]+(?:[.][0-9]{1,9})?')`);
  const offset = `coalesce(substring(${text} from '[+-][0-9]{2}:[0-9]{2}$'), '0')`;
  return `(${wallTime}::timestamp - ${offset}::interval) at time zone 'UTC'`;
}

const EXPRESSIONS: Record<Kind, (text: string, json: string) => string> = {
  integer: (text) => `${text}::bigint`,
  number: (text) => `${text}::double precision`,
  boolean: (text) => `${text}::boolean`,
  text: (text) => text,
  instant: toInstant,
  date: (text) => `${withEra(text)}::date`,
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
