import type { Clock } from '@tradewind/chassis/clock.ts';
import type { PlacedRecord } from '@tradewind/log/message.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import type { QueuesInCommit } from '@tradewind/tasks/postgres/claims.ts';
import type { OutboxLane } from '../outbox.ts';
import { storeErrors, type AppendEffects, type CallerTransaction, type StreamWrite, type Version } from '../port.ts';
import type { Database } from './database.ts';
import { toStoreError } from './errors.ts';
import { GroupSender } from './group-sender.ts';
import { GroupStatement, type GroupRow } from './group-statement.ts';
import { JointGroups, type JointStore } from './joint-groups.ts';
import { toRecords } from './placed-events.ts';
import { findConflict, recordHeads, shareHeads } from './stream-heads.ts';
import { prepareAppend, type PreparedAppend } from './prepare.ts';

/** The most advisory locks that one group takes, since all databases of a server share its lock table. */
const MAX_LOCKS = 400;

interface Options {
  database: Database;
  clock: Clock;
  /** How many groups of appends, each one statement, are in flight at a time. */
  width: number;
  /** How many appends share a statement and a commit, at most. */
  size: number;
  /** Called after a commit with new rows for a lane of the relay. */
  committed(lane: OutboxLane): void;
  /** Called instead of that for events that nobody waits for. */
  committedUnawaited(): void;
  /** Called instead of that for events, if the store holds its topic. */
  placed(records: PlacedRecord[], hasClaimed?: boolean): void;
  /** Called after a commit that has changed timers, with the earliest time that it has set. */
  timed(firstDueAt: number): void;
  /** The work queues, if they are in the same database. Commands then need no outbox. */
  queues?: QueuesInCommit | undefined;
}

type AppendResult = PromiseSettledResult<Version[]>;

/** What one statement has done. */
interface Sent extends Pick<GroupRow, 'hasClaimed'> {
  results: AppendResult[];
  records: PlacedRecord[];
}

/** Sends appends in groups, each one statement and one commit. */
export class Appender implements JointStore {
  readonly database: Database;
  readonly #options: Options;
  readonly #groups: GroupSender<PreparedAppend, Version[]>;
  readonly #statement: GroupStatement;
  /** The groups of the commits to several stores of which this one is the first, by the schemas of those stores. */
  readonly #joint = new Map<string, JointGroups>();

  constructor(options: Options) {
    this.#options = options;
    const { database, queues, width, size } = options;
    this.database = database;
    this.#statement = new GroupStatement([database], queues);
    this.#groups = new GroupSender({
      width,
      size,
      locks: MAX_LOCKS,
      send: (group) => this.#send(group),
      onSettled: shareHeads,
      now: () => performance.now(),
    });
  }

  append(writes: StreamWrite[], effects: AppendEffects): Promise<Version[]> {
    const isFenced = this.database.isFenced();
    let append: PreparedAppend;
    try {
      // A queue in this database takes a command's text as it is.
      append = prepareAppend(writes, effects, { events: isFenced, commands: isFenced && !this.#options.queues });
    } catch (error) {
      return Promise.reject(error);
    }
    if (effects.joint) return effects.joint.join({ store: this, append }, (parts) => Appender.#commitJointly(parts));
    if (effects.transaction) return this.#appendWithin(effects.transaction, append);
    return this.#groups.add(append);
  }

  committed(group: PreparedAppend[], row: GroupRow): Version[][] {
    const sent = toSent(group, row);
    this.#reportCommitted(group, sent);
    return sent.results.map((result) => (result.status === 'fulfilled' ? result.value : []));
  }

  /** The append is the last statement of the transaction, since readers of its partitions wait for the commit. */
  async #appendWithin(transaction: CallerTransaction, append: PreparedAppend): Promise<Version[]> {
    if (!transaction.connection) throw new TypeError('a store in PostgreSQL cannot join a simulated transaction');
    const { send, undo } = this.database.within(transaction.connection);
    try {
      // Without the queues, commands go to the outbox, so that none is handed to a consumer before the commit.
      const sent = await this.#sendGroup([append], new GroupStatement([{ ...this.database, send }], undefined));
      const [result] = sent.results;
      if (result?.status !== 'fulfilled') return await undo().then(() => Promise.reject(result?.reason));
      await transaction.commit();
      this.#reportCommitted([append], sent);
      return result.value;
    } catch (error) {
      throw toStoreError(error);
    }
  }

  static async #commitJointly(parts: { store: Appender; append: PreparedAppend }[]): Promise<Version[][]> {
    const schemaOf = ({ store }: (typeof parts)[number]) => store.database.entry?.schema ?? '';
    const sorted = parts.toSorted((a, b) => (schemaOf(a) < schemaOf(b) ? -1 : 1));
    const [first, ...others] = sorted.map(({ store }) => store);
    if (!first || sorted.some((part) => schemaOf(part) === ''))
      throw storeErrors.error('stream-conflict', 'the stores are not in one database');
    const versions = await first.#groupsWith(others).add(sorted.map(({ append }) => append));
    return parts.map((part) => versions[sorted.indexOf(part)] ?? []);
  }

  #groupsWith(others: Appender[]): JointGroups {
    const name = others.map(({ database }) => database.entry?.schema).join();
    const known = this.#joint.get(name);
    if (known?.isFor([this, ...others])) return known;
    const { clock, queues, size } = this.#options;
    const groups = new JointGroups([this, ...others], { clock, queues, size, locks: MAX_LOCKS });
    this.#joint.set(name, groups);
    return groups;
  }

  /** Sends one group. Appends that are known to conflict are refused without asking the server. */
  async #send(group: PreparedAppend[]): Promise<AppendResult[]> {
    const conflicts = group.map(findConflict);
    const remaining = group.filter((_, at) => conflicts[at] === undefined);
    const results = remaining.length > 0 ? await this.#sendToServer(remaining) : [];
    return conflicts.map((conflict) =>
      conflict === undefined
        ? (results.shift() ?? failed(storeErrors.error('store-unavailable')))
        : failed(storeErrors.error('stream-conflict', conflict)),
    );
  }

  async #sendToServer(group: PreparedAppend[]): Promise<AppendResult[]> {
    try {
      const sent = await this.#sendGroup(group);
      this.#reportCommitted(group, sent);
      return await this.#retryShort(group, sent.results);
    } catch (error) {
      const reason = toStoreError(error);
      const isFaultOfOne = storeErrors.is(reason, 'event-invalid') || storeErrors.is(reason, 'stream-conflict');
      if (group.length === 1 || !isFaultOfOne) return group.map(() => failed(reason));
      return this.#sendSeparately(group);
    }
  }

  #reportCommitted(group: PreparedAppend[], { results, records, hasClaimed }: Sent): void {
    const { committed, committedUnawaited, placed, timed } = this.#options;
    const written = group.filter((_, at) => results[at]?.status === 'fulfilled');
    if (records.length > 0) placed(records, hasClaimed);
    else if (written.some(({ isAwaited }) => isAwaited)) committed('log');
    else if (written.some(({ writes }) => writes.some(({ events }) => events.length > 0))) committedUnawaited();
    if (written.some(({ tasks, isQueued }) => tasks.length > 0 && !isQueued)) committed('tasks');
    if (written.some(({ timers }) => timers.length > 0))
      timed(Math.min(...written.map(({ firstDueAt }) => firstDueAt)));
  }

  async #sendGroup(group: PreparedAppend[], statement = this.#statement): Promise<Sent> {
    const [row] = await statement.send([group], this.#options.clock.now());
    if (!row) throw new Error('the statement of an append has returned no row');
    return toSent(group, row);
  }

  /**
   * Resends each append that failed with `level-short` on its own: the group as a whole took too much, but one append
   * may fit.
   */
  async #retryShort(group: PreparedAppend[], results: AppendResult[]): Promise<AppendResult[]> {
    if (group.length === 1) return results;
    const final: AppendResult[] = [];
    for (const [at, result] of results.entries()) {
      const append = group[at];
      const isShort = result.status === 'rejected' && storeErrors.is(result.reason, 'level-short');
      final.push(...(append && isShort ? await this.#sendToServer([append]) : [result]));
    }
    return final;
  }

  /** Sends each append on its own after the server refused the group, so that only the faulty one fails. */
  async #sendSeparately(group: PreparedAppend[]): Promise<AppendResult[]> {
    const results: AppendResult[] = [];
    for (const append of group) results.push(...(await this.#sendToServer([append])));
    return results;
  }
}

function toSent(group: PreparedAppend[], row: GroupRow): Sent {
  const { heads, places, hasClaimed } = row;
  return { results: resultsOf(group, row), records: places ? toRecords(group, heads, places) : [], hasClaimed };
}

function resultsOf(group: PreparedAppend[], { failures, heads }: GroupRow): AppendResult[] {
  let next = 0;
  return group.map((append, at) => {
    const { writes } = append;
    const before = heads.slice(next, (next += writes.length));
    const failure = failures?.[at];
    if (!failure) return done(append, before);
    recordHeads(append, before);
    return failed(storeErrors.error(failure, describeConflict(failure, writes, before)));
  });
}

function done(append: PreparedAppend, before: Version[]): AppendResult {
  const value = append.writes.map((write, place) => (before[place] ?? 0) + write.events.length);
  recordHeads(append, value);
  return { status: 'fulfilled', value };
}

function failed(reason: CodedError): AppendResult {
  return { status: 'rejected', reason };
}

function describeConflict(failure: string, writes: PreparedAppend['writes'], heads: Version[]): string | undefined {
  if (failure !== 'stream-conflict') return undefined;
  return writes
    .flatMap(({ stream, expected }, place) =>
      expected === null || expected === heads[place]
        ? []
        : [`${stream} is at version ${heads[place] ?? 0}, not ${expected}`],
    )
    .join('; ');
}
