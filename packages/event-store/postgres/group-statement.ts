import type { QueueEntry, QueuesInCommit } from '@tradewind/tasks/postgres/claims.ts';
import type { Version } from '../port.ts';
import type { Database, Statement } from './database.ts';
import { isTransientConflict } from './errors.ts';
import type { Place } from './placed-events.ts';
import { createGroupParameters, type PreparedAppend } from './prepare.ts';

/** What `append_group` has done in one store. */
export interface GroupRow {
  failures: ('stream-conflict' | 'level-short' | 'already-handled' | 'key-used' | null)[] | null;
  heads: Version[] | null;
  places: Place[] | null;
}

/** The most attempts for a group of appends that conflicts with another process's. */
const ATTEMPTS = 5;
const PARAMETERS = 15;
const REFUSED = 'a commit to several stores is taken back, and its steps are made one by one: ';
/** A commit to several stores has the lock of one while it waits for the next, so it must not wait for long. */
const LOCK_TIMEOUT = `set_config('lock_timeout', '1s', true)`;

/**
 * Runs `append_group` in one store or in several, and queues the commands, in one statement and one commit. In one store, each
 * append fails alone. Over several, any failure takes the statement back: see `refusedIn`.
 */
export class GroupStatement {
  readonly #database: Database;
  readonly #queues: QueuesInCommit | undefined;
  readonly #plain: Statement;
  readonly #queuing: Statement;

  /** @param stores in the order of their names, in which all processes take their locks */
  constructor(stores: [Database, ...Database[]], queues: QueuesInCommit | undefined) {
    [this.#database] = stores;
    this.#queues = queues;
    const name = stores.length === 1 ? 'append' : `append to ${stores.map(({ entry }) => entry?.id).join()}`;
    const queuing = queues?.toSql('appended', PARAMETERS * stores.length + 1);
    this.#plain = { name, text: toText(stores, 'null') };
    this.#queuing = { name: `${name} and queue`, text: toText(stores, `to_json(${queuing})`) };
  }

  /**
   * @param groups the appends of each store. Those at the same index belong together.
   * @throws whatever the driver throws
   */
  async send(groups: PreparedAppend[][], now: number, attempt = 1): Promise<GroupRow[]> {
    const entry = this.#enter(groups);
    try {
      return await this.#run(groups, now, entry);
    } catch (error) {
      const mayHelp = (await entry?.failed(error)) || isTransientConflict(error);
      if (!mayHelp || attempt === ATTEMPTS) throw error;
      return this.send(groups, now, attempt + 1);
    }
  }

  async #run(groups: PreparedAppend[][], now: number, entry: QueueEntry | undefined): Promise<GroupRow[]> {
    const { rows } = await this.#database.send<{ stores: GroupRow[]; claims: number[] | null }>(
      entry ? this.#queuing : this.#plain,
      [...groups.flatMap((group) => createGroupParameters(group, now)), ...(entry?.values ?? [])],
    );
    const { stores = [], claims } = rows[0] ?? {};
    entry?.committed(claims ?? [], (append) => Boolean(stores[0]?.failures?.[append]));
    return stores;
  }

  /** Routes the commands anew for each attempt, and notes which appends need no rows in the outbox. */
  #enter(groups: PreparedAppend[][]): QueueEntry | undefined {
    const tasksAt = (at: number) => groups.flatMap((group) => group[at]?.routes ?? []);
    const entry = this.#queues?.enter(groups[0]?.map((_, at) => tasksAt(at)) ?? []);
    for (const group of groups) for (const [at, append] of group.entries()) append.isQueued = entry?.has(at) ?? false;
    return entry;
  }
}

/** Returns the indexes of the appends whose failure has taken back a statement over several stores. */
export function refusedIn(error: unknown): number[] | undefined {
  // The server may translate its message, but not the value that it quotes.
  const [, list] = (error instanceof Error && error.message.split(REFUSED)) || [];
  return list === undefined
    ? undefined
    : /^[\d,]*/
        .exec(list)?.[0]
        .split(',')
        .map((place) => Number(place) - 1);
}

/**
 * The stores follow each other, because the first argument of each `append_group` is computed from the row of the store
 * before. That argument also switches the transaction to its store.
 */
function toText(stores: Database[], claims: string): string {
  const isJoint = stores.length > 1;
  const parts = stores.map(({ entry }, at) => {
    const [locks, ...rest] = Array.from({ length: PARAMETERS }, (_, place) => `$${PARAMETERS * at + place + 1}`);
    const schema = isJoint ? `${entry?.schema}.` : '';
    const from = at === 0 ? '' : ` from checked${at - 1}`;
    const first = isJoint
      ? `(select case when concat(${LOCK_TIMEOUT}, ${entry?.sql}) <> '' then ${locks}::int[] end${from})`
      : locks;
    return `
      store${at} as materialized (
        select failures, heads, ${schema}places_after(${rest[1]}, heads) as places
        from ${schema}append_group(${[first, ...rest].join(', ')}))${isJoint ? `,${toCheck(at)}` : ''}`;
  });
  return `
    with ${parts.join()},
      appended as (select * from ${isJoint ? `checked${stores.length - 1}` : 'store0'})
    select json_build_array(${stores.map((_, at) => `(select store${at} from store${at})`).join(', ')}) as stores,
      ${claims} as claims
    from appended`;
}

/** Plain SQL cannot raise an error, so the reason is cast to a number. */
function toCheck(at: number): string {
  const failed = `(select string_agg(k::text, ',') from unnest(failures) with ordinality as f(failure, k) where failure is not null)`;
  return `
      checked${at} as materialized (
        select failures from store${at} where (case when failures is null then '0' else '${REFUSED}' || ${failed} end)::int = 0)`;
}
