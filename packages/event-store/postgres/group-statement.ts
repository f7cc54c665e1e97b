import type { QueueEntry, QueuesInCommit } from '@tradewind/tasks/postgres/claims.ts';
import type { Version } from '../port.ts';
import type { Database, Statement } from './database.ts';
import { isTransientConflict } from './errors.ts';
import { createGroupParameters } from './group-parameters.ts';
import { PARAMETERS, toGroupText } from './group-sql.ts';
import type { EventPlaces } from './placed-events.ts';
import type { PreparedAppend } from './prepare.ts';

/** What a statement has found and done in one store. */
export interface GroupRow {
  failures: ('stream-conflict' | 'level-short' | 'already-handled' | 'key-used' | null)[] | null;
  heads: Version[];
  places: EventPlaces | null;
  /** Whether the commit has claimed a command for a worker of this process. */
  hasClaimed?: boolean;
}

/** The most attempts for a group of appends that conflicts with another process's. */
const ATTEMPTS = 5;

/**
 * Appends to one store or to several, and queues the commands, in one statement and one commit. In one store, each
 * append fails alone. Over several, nothing is written if one fails.
 */
export class GroupStatement {
  readonly #stores: [Database, ...Database[]];
  readonly #queues: QueuesInCommit | undefined;
  readonly #statements = new Map<string, Statement>();

  /** @param stores in the order of their names, in which all processes take their locks */
  constructor(stores: [Database, ...Database[]], queues: QueuesInCommit | undefined) {
    this.#stores = stores;
    this.#queues = queues;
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
    const { rows } = await this.#stores[0].send<{ stores: GroupRow[]; claims: number[] | null }>(
      this.#statement(entry !== undefined),
      [...groups.flatMap((group) => createGroupParameters(group, now)), ...(entry?.values ?? [])],
    );
    const { stores = [], claims } = rows[0] ?? {};
    if (claims) entry?.committed(claims, (append) => Boolean(stores[0]?.failures?.[append]));
    return stores.map((row) => ({ ...row, hasClaimed: Boolean(claims?.length) }));
  }

  #statement(queues: boolean): Statement {
    const kind = `append${queues ? ' and queue' : ''}`;
    const known = this.#statements.get(kind);
    if (known) return known;
    const stores = this.#stores;
    const toClaims = (failures: string) =>
      queues ? `to_json(${this.#queues?.toSql(failures, PARAMETERS.length * stores.length + 1)})` : 'null';
    const name = stores.length === 1 ? kind : `${kind} in ${stores.map(({ entry }) => entry?.id).join()}`;
    const made = { name, text: toGroupText(stores, toClaims) };
    this.#statements.set(kind, made);
    return made;
  }

  /** Routes the commands anew for each attempt, and notes which appends need no rows in the outbox. */
  #enter(groups: PreparedAppend[][]): QueueEntry | undefined {
    const tasksAt = (at: number) => groups.flatMap((group) => group[at]?.tasks ?? []);
    const entry = this.#queues?.enter(groups[0]?.map((_, at) => tasksAt(at)) ?? []);
    for (const group of groups) for (const [at, append] of group.entries()) append.isQueued = entry?.has(at) ?? false;
    return entry;
  }
}
