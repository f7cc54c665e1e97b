import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { hasViews } from './owners.ts';
import { inAnyScope } from './scopes.ts';

const ROWS_OF_A_VIEW = 50;

/** A pack of entries is sampled by its first. */
const SAMPLE = `
  select c.view, c.version, coalesce((
      select json_agg(json_build_object('key', key, 'row', case json_typeof(data) when 'array' then data -> 0 else data end))
      from (select key, data from views.rows where ${inAnyScope('c.live')} order by generation, key limit ${ROWS_OF_A_VIEW}) as first
    ), '[]') as rows
  from views.catalogues c
  where c.live is not null
    and not exists (select from views.catalogues o where o.view = c.view and o.version = 0 and o.notes ->> 'service' <> $1)
  order by c.view, c.version`;

interface Sample {
  view: string;
  version: number;
  rows: { key: string; row: Record<string, unknown> }[];
}

/** Reads the first live rows of each version of each view that is not another service's. The tables may be missing. */
export async function sampleViews(connection: Connection, service: string): Promise<Sample[]> {
  if (!(await hasViews(connection))) return [];
  return (await connection.query<Sample>({ text: SAMPLE, values: [service] })).rows;
}
