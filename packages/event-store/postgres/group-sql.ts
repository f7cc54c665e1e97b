import type { Database } from './database.ts';

/** The parameters of one store in a statement, in their order. They are those of `check_appends` and `write_appends`. */
export const PARAMETERS = [
  ...['locks', 'appends', 'streams', 'expected', 'owners', 'messages', 'replies', 'changes'],
  ...['envelopes', 'eventWrites', 'eventPlaces', 'keyHashes', 'timings', 'outgoing', 'now'],
] as const;
export type Parameter = (typeof PARAMETERS)[number];

const CHECKED: Parameter[] = ['locks', 'appends', 'streams', 'expected', 'owners', 'messages', 'replies', 'changes'];
const WRITTEN = PARAMETERS.filter((name) => !['locks', 'appends', 'expected'].includes(name));

/** The relation that has a row if the appends were made. Its `failures` are those of the last store. */
export const APPENDED = 'appended';

/** A commit to several stores has locks in one while it waits for the next, so it must not wait for long. */
const LOCK_TIMEOUT = `set_config('lock_timeout', '1s', true)`;

/**
 * Builds the statement that appends to one store or to several. Its row has `stores`, what each has done, and `claims`.
 * Each relation reads the one before it, so the stores are checked in their order, and then written in the opposite one.
 * Several stores are written only if no append has failed in any of them.
 * @param claims an expression that may read `APPENDED`
 */
export function toGroupText(stores: Database[], claims: string): string {
  const [isJoint, last] = [stores.length > 1, stores.length - 1];
  const call = (at: number, name: string, ...values: string[]) =>
    `${isJoint ? `${stores[at]?.entry?.schema}.` : ''}${name}(${values.join(', ')})`;
  const parameters = (at: number, names: Parameter[]) =>
    names.map((name) => `$${PARAMETERS.length * at + PARAMETERS.indexOf(name) + 1}`);

  const checks = stores.map(({ entry }, at) => {
    const [locks = '', ...rest] = parameters(at, CHECKED);
    const enter = at === 0 ? LOCK_TIMEOUT : `before.route, ${entry?.sql}`;
    const check = call(at, 'check_appends', isJoint ? after(enter, `${locks}::int[]`) : locks, ...rest);
    return `check${at} as materialized (select own.* from ${at === 0 ? '' : `check${at - 1} as before, `}${check} as own)`;
  });
  const nothingFailed = stores.map((_, at) => `(select failures from check${at}) is null`).join(' and ');
  const writes = stores.map(({ entry }, at) => {
    const write = call(at, 'write_appends', 'failures', 'heads', 'route', ...parameters(at, WRITTEN));
    const rest =
      at === last
        ? `${write} as places from check${at}${isJoint ? ` where ${nothingFailed}` : ''}`
        : `${after(`before.places, ${entry?.returnSql}`, write)} as places from check${at}, write${at + 1} as before`;
    return `write${at} as materialized (select ${rest})`;
  });
  const results = stores.map(
    (_, at) =>
      `(select json_build_object('failures', failures, 'heads', heads, 'places', (select places from write${at})) from check${at})`,
  );
  return `
    with ${[...checks, ...writes.toReversed()].join(',\n')},
    ${APPENDED} as (select failures from write0, check${last})
    select json_build_array(${results.join(', ')}) as stores, (select ${claims} from ${APPENDED}) as claims`;
}

/** Evaluates an expression after a list of others, of which one switches the transaction to a store. */
function after(list: string, expression: string): string {
  return `case when concat(${list}) <> '' then ${expression} end`;
}
