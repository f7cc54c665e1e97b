import type { Clock } from '@tradewind/chassis/clock.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import type { QueuesInCommit } from '@tradewind/tasks/postgres/claims.ts';
import { storeErrors, type Version } from '../port.ts';
import type { Database } from './database.ts';
import { toStoreError } from './errors.ts';
import { GroupSender } from './group-sender.ts';
import { GroupStatement, type GroupRow } from './group-statement.ts';
import type { PreparedAppend } from './prepare.ts';

/** A store's side of a commit to several stores. */
export interface JointStore {
  database: Database;
  /** Reports appends that are committed. @returns the versions of each */
  committed(group: PreparedAppend[], row: GroupRow): Version[][];
}

interface JointAppend {
  keys: string[];
  locks: number;
  /** One append for each store. */
  appends: PreparedAppend[];
}

type Result = PromiseSettledResult<Version[][]>;

interface Options {
  clock: Clock;
  queues: QueuesInCommit | undefined;
  size: number;
  locks: number;
}

const LOCK_NOT_AVAILABLE = '55P03';
/** After a lock timeout, the commits that have queued meanwhile are refused, since each would hold up the first store again. */
const BLOCKED_MS = 100;

/** Sends the commits that span the same stores in groups, each one statement. */
export class JointGroups {
  readonly #stores: JointStore[];
  readonly #clock: Clock;
  readonly #statement: GroupStatement;
  readonly #groups: GroupSender<JointAppend, Version[][]>;
  #blockedUntil = -Infinity;

  /** @param stores in the order of their names */
  constructor(stores: [JointStore, ...JointStore[]], { clock, queues, size, locks }: Options) {
    const [first, ...others] = stores;
    this.#stores = stores;
    this.#clock = clock;
    this.#statement = new GroupStatement([first.database, ...others.map(({ database }) => database)], queues);
    const send = (group: JointAppend[]) => this.#send(group);
    this.#groups = new GroupSender({ width: 1, size, locks, send, onSettled() {}, now: () => performance.now() });
  }

  /** Whether these are the stores of this object. A store is replaced when its database has been restarted. */
  isFor(stores: JointStore[]): boolean {
    return stores.every((store, at) => store === this.#stores[at]);
  }

  /**
   * @param appends one for each store
   * @throws CodedError `stream-conflict` if one of them was refused for any reason · `store-unchecked` · `store-unavailable`
   */
  add(appends: PreparedAppend[]): Promise<Version[][]> {
    const keys: string[] = [];
    appends.forEach((append, at) => append.keys.forEach((key) => keys.push(`${at} ${key}`)));
    return this.#groups.add({ keys, locks: appends.reduce((sum, { locks }) => sum + locks, 0), appends });
  }

  async #send(group: JointAppend[]): Promise<Result[]> {
    if (group.length === 0 || this.#clock.elapsed() < this.#blockedUntil) return group.map(conflict);
    const ofStores = this.#stores.map((_, at) => group.flatMap(({ appends }) => appends[at] ?? []));
    const outcome = await this.#statement.send(ofStores, this.#clock.now()).catch((error: unknown) => ({ error }));
    if ('error' in outcome) return this.#fail(group, outcome.error);
    if (outcome.some(({ failures }) => failures)) {
      const isRefused = (at: number) => outcome.some(({ failures }) => failures?.[at]);
      const others = await this.#send(group.filter((_, at) => !isRefused(at)));
      return group.map((_, at) => (isRefused(at) ? conflict() : (others.shift() ?? conflict())));
    }
    const versions = outcome.map((row, at) => this.#stores[at]?.committed(ofStores[at] ?? [], row) ?? []);
    return group.map((_, at) => ({ status: 'fulfilled', value: versions.map((ofStore) => ofStore[at] ?? []) }));
  }

  #fail(group: JointAppend[], error: unknown): Result[] {
    if (sqlstate(error) !== LOCK_NOT_AVAILABLE)
      return group.map(() => ({ status: 'rejected', reason: toStoreError(error) }));
    this.#blockedUntil = this.#clock.elapsed() + BLOCKED_MS;
    return group.map(conflict);
  }
}

function conflict(): Result {
  return { status: 'rejected', reason: storeErrors.error('stream-conflict', 'a store has refused its part') };
}
