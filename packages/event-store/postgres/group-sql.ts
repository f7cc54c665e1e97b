import { toAssertion } from '@tradewind/chassis/postgres/errors.ts';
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
 * Several stores are all checked before any is written. `stale` lists the appends that conflict, and nothing is written then.
 * @param claims an expression that may read `APPENDED`
 * @param checksFirst whether to check the versions once more under their locks, which also finds a concurrent commit.
 */
export function toGroupText(stores: Database[], claims: string, checksFirst: boolean): string {
  const parts = stores.length === 1 ? toSingle() : toJoint(stores, checksFirst);
  return `
    with ${parts.join(',\n')}
    select ${stores.length > 1 ? '(select stale from checked)' : 'null'} as stale,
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
  const stale = stores.flatMap((store, at) => [
    ...(checksFirst ? [failed(`check${at}`)] : []),
    ...selectStale(store, parametersOf(at)),
  ]);
  const checked = `checked as materialized (
    select failures, array(${stale.join(' union all ')})::int[] as stale from ${checksFirst ? `check${last}` : 'opening'})`;
  // Only an error can take back what an earlier store has written. That is left for a race which the checks cannot see.
  const reasonOf = (from: string) => `'${REFUSED}' || array_to_string(array(${failed(from)}), ',')`;
  const appends = stores.flatMap((store, at) => [
    `store${at} as materialized (
      select own.failures, heads, ${store.entry?.schema}.places_after(${parametersOf(at)[2]}, heads) as places
      from ${toCall(store, parametersOf(at), `before${at}`)})`,
    `before${at + 1} as materialized (
      select failures from store${at}
      where ${toAssertion('failures is null', reasonOf(`store${at}`))} = 0)`,
  ]);
  return [
    `opening as materialized (select null::text[] as failures, ${LOCK_TIMEOUT})`,
    ...(checksFirst ? checks : []),
    checked,
    `before0 as materialized (select failures from checked where stale = '{}')`,
    ...appends,
    `${APPENDED} as (select failures from before${last + 1})`,
  ];
}

/** Selects the appends that conflict with what was committed before the statement began. */
function selectStale({ entry }: Database, parameters: string[]): string[] {
  const [messages, replies, changes] = [10, 11, 15].map((place) => `json_to_recordset(${parameters[place - 1]}::json)`);
  const [, , streams, versions, , owners] = parameters;
  return [
    `select owner from unnest(${streams}::text[], ${versions}::int[], ${owners}::int[]) as w(stream, expected, owner)
      where (select true from ${entry?.schema}.events e where e.stream = w.stream and e.version = w.expected + 1)`,
    `select owner from ${messages} as m(owner int, consumer text, id text)
      where (select true from ${entry?.schema}.inbox i where i.consumer = m.consumer and i.message_id = m.id)`,
    `select owner from ${replies} as r(owner int, scope text, key text)
      where (select true from ${entry?.schema}.answers a where a.scope = r.scope and a.key = r.key)`,
    `select owner from ${changes} as c(owner int, name text, expected int)
      where expected < (select revision from ${entry?.schema}.levels l where l.name = c.name)`,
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
