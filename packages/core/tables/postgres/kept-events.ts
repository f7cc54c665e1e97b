import type { KeptStore, StoredWaiting } from '../port.ts';
import type { Ask } from './ask.ts';

const DROPPED_AT_ONCE = 10_000;

export function keptMigration(schema: string): string {
  return `
    create table ${schema}.kept (
      number bigint generated always as identity primary key, projection text not null, tenant text, lane text collate "C" not null,
      until bigint not null, keys int[] not null, vain int[] not null, event json not null
    );
    create index on ${schema}.kept (projection, until);
    create index on ${schema}.kept (projection, lane, number);
    create index on ${schema}.kept using gin (keys)`;
}

export function postgresKept(ask: Ask, schema: string, projection: string): KeptStore {
  const own = `${schema}.kept where projection = $1`;
  const run = async (text: string, ...values: unknown[]) => void (await ask(text, projection, ...values));
  return {
    async survey(lanes) {
      const [found] = await ask<{ lanes: string[]; until: number | null }>(
        `select (select max(until)::float8 from ${own}) as until,
          array(select wanted from unnest($2::text[]) wanted, lateral (select from ${own} and lane = wanted limit 1) found) as lanes`,
        projection,
        lanes,
      );
      return { lanes: found?.lanes ?? [], until: found?.until ?? -Infinity };
    },
    add: ({ lane, until, keys, vain, event }) =>
      run(
        `insert into ${schema}.kept (projection, tenant, lane, until, keys, vain, event) values ($1, $2, $3, $4, $5, $6, $7)`,
        event.envelope.tenant,
        lane,
        until,
        keys,
        vain,
        JSON.stringify(event),
      ),
    async findNext({ keys, since, after }) {
      const text = `select number::float8, lane, until::float8, keys, vain, event from ${own}
        and keys && $2 and until >= $3 and number > $4 order by number + 0 limit 1`;
      return (await ask<StoredWaiting>(text, projection, keys, since, after))[0];
    },
    change: ({ number, keys, vain }) =>
      run(`update ${schema}.kept set keys = $3, vain = $4 where projection = $1 and number = $2`, number, keys, vain),
    supersede: (lane, keys, number = Number.MAX_SAFE_INTEGER) =>
      run(
        `with done as (delete from ${own} and number = $4)
        update ${schema}.kept set keys = array(select unnest(keys) except select unnest($3::int[]))
        where projection = $1 and lane = $2 and keys && $3 and number < $4`,
        lane,
        keys,
        number,
      ),
    hasBefore: async (time) => (await ask(`select from ${own} and until < $2 limit 1`, projection, time)).length > 0,
    async dropBefore(time) {
      const text = `delete from ${schema}.kept where number = any (array(select number from ${own} and until < $2 limit $3)) returning 1`;
      return (await ask(text, projection, time, DROPPED_AT_ONCE)).length === DROPPED_AT_ONCE;
    },
  };
}
