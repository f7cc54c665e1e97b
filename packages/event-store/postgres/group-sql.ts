import type { Database } from './database.ts';

/** The number of parameters of `append_group`. Each store of a statement has that many. */
export const PARAMETERS = 15;
/** The relation that has a row if the appends were made. Its `failures` are those of the last store. */
export const APPENDED = 'appended';

const REFUSED = 'a commit to several stores is taken back, and its steps are made one by one: ';
/** A commit to several stores has the lock of one while it waits for the next, so it must not wait for long. */
const LOCK_TIMEOUT = `set_config('lock_timeout', '1s', true)`;
/** The places of the parameters with which `append_group` writes something. Without them, it only locks and checks versions. */
const WRITING = [7, 8, 9, 10, 11, 12, 13, 15];

/**
 * Builds the statement that appends to one store or to several. Its row has `stores`, what each has done, and `claims`.
 * @param claims an expression that may read `APPENDED`
 * @param checksFirst whether to check the versions in all stores before writing to any. `stale` then lists the appends that
 *   conflict, and nothing is written if there is one. Otherwise a conflict raises an error, which the server logs.
 */
export function toGroupText(stores: Database[], claims: string, checksFirst: boolean): string {
  const parts = stores.length === 1 ? toSingle() : toJoint(stores, checksFirst);
  return `
    with ${parts.join(',\n')}
    select ${checksFirst ? '(select stale from checked)' : 'null'} as stale,
      json_build_array(${stores.map((_, at) => `(select store${at} from store${at})`).join(', ')}) as stores,
      (select ${claims} from ${APPENDED}) as claims`;
}

/** Returns the places, counted from 1, of the appends whose failure has taken back a statement over several stores. */
export function refusedIn(error: unknown): number[] | undefined {
  // The server may translate its message, but not the value that it quotes.
  const list = error instanceof Error ? new RegExp(`${REFUSED}([\\d,]+)`).exec(error.message)?.[1] : undefined;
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

function toJoint(stores: Database[], checksFirst: boolean): string[] {
  const failed = (from: string) =>
    `select k from ${from}, unnest(failures) with ordinality as f(failure, k) where failure is not null`;
  const last = stores.length - 1;
  const checks = stores.map((store, at) => {
    const parameters = parametersOf(at).map((each, place) => (WRITING.includes(place + 1) ? 'null' : each));
    return `check${at} as materialized (select own.failures from ${toCall(store, parameters, at === 0 ? 'opening' : `check${at - 1}`)})`;
  });
  const checked = `checked as materialized (
    select failures, array(${stores.map((_, at) => failed(`check${at}`)).join(' union ')})::int[] as stale from check${last})`;
  // Plain SQL cannot raise an error, so the reason is cast to a number.
  const appends = stores.flatMap((store, at) => [
    `store${at} as materialized (
      select own.failures, heads, ${store.entry?.schema}.places_after(${parametersOf(at)[2]}, heads) as places
      from ${toCall(store, parametersOf(at), `before${at}`)})`,
    `before${at + 1} as materialized (
      select failures from store${at}
      where (case when failures is null then '0' else '${REFUSED}' || array_to_string(array(${failed(`store${at}`)}), ',') end)::int = 0)`,
  ]);
  return [
    `opening as materialized (select null::text[] as failures, ${LOCK_TIMEOUT})`,
    ...(checksFirst ? [...checks, checked] : []),
    `before0 as materialized (select failures from ${checksFirst ? `checked where stale = '{}'` : 'opening'})`,
    ...appends,
    `${APPENDED} as (select failures from before${last + 1})`,
  ];
}

/**
 * Calls `append_group` in a store for the row of the relation `after`, and so only once that is computed. Its first argument
 * switches the transaction to the store.
 */
function toCall({ entry }: Database, [locks, ...rest]: string[], after: string): string {
  const first = `case when concat(${after}.failures, ${entry?.sql}) <> '' then ${locks}::int[] end`;
  return `${after}, lateral ${entry?.schema}.append_group(${[first, ...rest].join(', ')}) as own`;
}
