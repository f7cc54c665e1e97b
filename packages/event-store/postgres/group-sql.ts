import pg from 'pg';
import type { Database } from './database.ts';
import { JOINT_REFUSED } from './errors.ts';

/** The number of parameters of `append_group`. Each store of a statement has that many. */
export const PARAMETERS = 15;
/** The relation that has a row if the appends were made. Its `failures` are those of the last store. */
export const APPENDED = 'appended';

/** A commit to several stores has locks in one while it waits for the next, so it must not wait for long. */
const LOCK_TIMEOUT = `set_config('lock_timeout', '1s', true)`;
/** The places of the parameters of `append_group` that `find_conflicts` takes. */
const CHECKED = [3, 4, 6, 10, 11, 15];

/**
 * Builds the statement that appends to one store or to several. Its row has `stores`, what each has done, and `claims`.
 * Several stores are all locked and checked before any is written. `stale` lists the appends that conflict, and nothing is written then.
 * @param claims an expression that may read `APPENDED`
 */
export function toGroupText(stores: Database[], claims: string): string {
  const parts = stores.length === 1 ? toSingle() : toJoint(stores);
  return `
    with ${parts.join(',\n')}
    select ${stores.length > 1 ? '(select stale from checked)' : 'null'} as stale,
      json_build_array(${stores.map((_, at) => `(select store${at} from store${at})`).join(', ')}) as stores,
      (select ${claims} from ${APPENDED}) as claims`;
}

/** Returns the places, counted from 1, of the appends whose failure has taken back a statement over several stores. */
export function refusedIn(error: unknown): number[] | undefined {
  const list = error instanceof pg.DatabaseError && error.code === JOINT_REFUSED ? error.detail : undefined;
  return list?.split(',').map(Number);
}

function parametersOf(store: number): string[] {
  return Array.from({ length: PARAMETERS }, (_, place) => `$${PARAMETERS * store + place + 1}`);
}

function toSingle(): string[] {
  return [
    `store0 as materialized (
      select failures, heads, places_after($3, heads) as places from append_group(${parametersOf(0).join(', ')}))`,
    `${APPENDED} as (select failures from store0)`,
  ];
}

/** Each relation reads the one before it, so the stores are checked and written in their order. */
function toJoint(stores: Database[]): string[] {
  const checks = stores.map((store, at) => {
    const [schema, parameters] = [store.entry?.schema, parametersOf(at)];
    const find = `${schema}.find_conflicts(${CHECKED.map((place) => parameters[place - 1]).join(', ')})`;
    const locked = `case when ${schema}.begin_append(${parameters[0]}) is not null then ${find} end`;
    return `check${at + 1} as materialized (select stale || ${inStore(store, 'stale', locked)} as stale from check${at})`;
  });
  const appends = stores.flatMap((store, at) => {
    const [schema, [locks, ...rest]] = [store.entry?.schema, parametersOf(at)];
    const first = inStore(store, `before${at}.failures`, `${locks}::int[]`);
    return [
      `store${at} as materialized (
        select own.failures, heads, ${schema}.places_after(${parametersOf(at)[2]}, heads) as places
        from before${at}, lateral ${schema}.append_group(${[first, ...rest].join(', ')}) as own)`,
      // Only an error can take back what an earlier store has written. That is left for what the checks have missed.
      `before${at + 1} as materialized (select failures from store${at} 
        where case when failures is null then true else ${schema}.refuse_joint_commit(failures) end)`,
    ];
  });
  return [
    `check0 as materialized (select '{}'::int[] as stale, ${LOCK_TIMEOUT})`,
    ...checks,
    `checked as (select stale from check${stores.length})`,
    `before0 as materialized (select null::text[] as failures from checked where stale = '{}')`,
    ...appends,
    `${APPENDED} as (select failures from before${stores.length})`,
  ];
}

/** Switches the transaction to a store once the column `after` is computed, and then evaluates an expression. */
function inStore({ entry }: Database, after: string, expression: string): string {
  return `case when concat(${after}, ${entry?.sql}) <> '' then ${expression} end`;
}
