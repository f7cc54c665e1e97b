import type { Database } from './database.ts';

/** The parameters of one store in a statement, in their order. They are those of `check_appends` and `write_appends`. */
export const PARAMETERS = [
  ...['locks', 'appends', 'streams', 'expected', 'owners', 'messages', 'replies', 'changes'],
  ...['envelopes', 'eventWrites', 'eventPlaces', 'keyHashes', 'timings', 'outgoing', 'now'],
] as const;
export type Parameter = (typeof PARAMETERS)[number];

const CHECKED: Parameter[] = ['locks', 'appends', 'streams', 'expected', 'owners', 'messages', 'replies', 'changes'];
const WRITTEN = PARAMETERS.filter((name) => !['locks', 'appends', 'expected'].includes(name));

/** A commit to several stores has locks in one while it waits for the next, so it must not wait for long. */
const LOCK_TIMEOUT = `set_config('lock_timeout', '1s', true)`;

/**
 * Builds the statement that appends to one store or to several. Its row has `stores`, what each has done, and `claims`.
 * Each call reads the result of the one before it, so the stores are checked in their order, and then written in the
 * opposite one. Several stores are written only if no append has failed in any of them.
 * @param toClaims returns an expression that is evaluated after the writes, from one that has the failure of each append
 */
export function toGroupText(stores: Database[], toClaims: (failures: string) => string): string {
  const [isJoint, last] = [stores.length > 1, stores.length - 1];
  const call = (at: number, name: string, ...values: string[]) =>
    `${isJoint ? `${stores[at]?.entry?.schema}.` : ''}${name}(${values.join(', ')})`;
  const parameters = (at: number, names: Parameter[]) =>
    names.map((name) => `$${PARAMETERS.length * at + PARAMETERS.indexOf(name) + 1}`);
  const found = (at: number) => [`failures${at}`, `heads${at}`, `route${at}`];
  const nothingFailed = stores.map((_, at) => `failures${at} is null`).join(' and ');
  const ifWritten = (expression: string) =>
    isJoint ? `case when ${nothingFailed} then ${expression} end` : expression;

  const checks = stores.map(({ entry }, at) => {
    const [locks = '', ...rest] = parameters(at, CHECKED);
    const enter = at === 0 ? LOCK_TIMEOUT : `route${at - 1}, ${entry?.sql}`;
    const check = call(at, 'check_appends', isJoint ? after(enter, `${locks}::int[]`) : locks, ...rest);
    return `${check} as check${at}(${found(at).join(', ')})`;
  });
  // With `offset 0`, the planner leaves each write in a subquery of its own.
  const written = stores.reduceRight((before, { entry }, at) => {
    const write = call(at, 'write_appends', ...found(at), ...parameters(at, WRITTEN));
    const places = ifWritten(at === last ? write : after(`places${at + 1}, ${entry?.returnSql}`, write));
    return `(select *, ${places} as places${at} from ${before} offset 0) as write${at}`;
  }, checks.join(',\n'));
  const results = stores.map(
    (_, at) => `json_build_object('failures', failures${at}, 'heads', heads${at}, 'places', places${at})`,
  );
  return `select json_build_array(${results.join(', ')}) as stores, ${ifWritten(toClaims('failures0'))} as claims from ${written}`;
}

/** Evaluates an expression after a list of others, of which one switches the transaction to a store. */
function after(list: string, expression: string): string {
  return `case when concat(${list}) <> '' then ${expression} end`;
}
