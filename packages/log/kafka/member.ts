import { Signal } from '../group/signal.ts';
import type { Installation, LogRecord, Subscription } from '../port.ts';
import { assignPartitions } from './assignor.ts';
import type { KafkaErrorCode } from './error-codes.ts';
import {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
  isSharedAssignment,
} from './consumer-protocol.ts';
import { toLogError } from './failure.ts';
import { AssignedPartitions, type KafkaSubscribeOptions } from './assigned-partitions.ts';
import type { JoinResponse } from './broker-connection.ts';
import { requireGroupSuccess } from './positions.ts';
import { MEMBERSHIP_LOST_CODES, GroupSession, type KafkaGroupRuntime } from './session.ts';

const PROTOCOL = 'tradewind-cooperative';
const REJOIN_DELAY_MS = 250;
const REFUSED_REJOIN_DELAY_MS = 5_000;
/** Kafka starts no rebalance when partitions are added, so the leader of a group counts them at this interval. */
const RECOUNT_EVERY_MS = 10_000;
const IDLE_HANDOVER_MS = 50;
/** How long a leaving member waits to learn its id. A broker assigns that id at once. */
const MEMBER_ID_TIMEOUT_MS = 1_000;

/**
 * One member of a group, by Kafka's classic protocol with incremental (cooperative) rebalancing: it goes on consuming the
 * partitions that it keeps, and releases the others when their batch has ended.
 */
export class KafkaGroupMember implements Subscription {
  readonly #runtime: KafkaGroupRuntime;
  readonly #group: string;
  readonly #topics: string[];
  readonly #channel: string;
  readonly #session: GroupSession;
  readonly #assigned: AssignedPartitions;
  readonly #rejoin: Signal;
  /** The number of partitions of each topic when this member, as the group's leader, last assigned them. */
  #shared = new Map<string, number>();
  readonly #installation: Installation | undefined;
  /** The name of its installation with which this member last joined. */
  #joinedAs: string | undefined;
  #hasStrangers = false;
  #joining = false;
  #left = false;
  #stopping: Promise<void> | undefined;
  #running: Promise<unknown> = Promise.resolve();

  constructor(
    runtime: KafkaGroupRuntime,
    id: string,
    subscription: KafkaSubscribeOptions,
    handle: (batch: LogRecord[]) => Promise<void>,
  ) {
    const { group, topics } = subscription;
    this.#runtime = runtime;
    this.#group = group;
    this.#installation = subscription.installation;
    this.#topics = [...new Set(topics)];
    this.#channel = `member ${id}`;
    this.#rejoin = new Signal(runtime.clock);
    this.#session = new GroupSession(runtime, group, (error) => this.#handleError(error));
    this.#assigned = new AssignedPartitions({
      ...runtime,
      session: this.#session,
      subscription,
      handle,
      onReleased: () => this.#rejoin.raise(),
    });
  }

  start(): void {
    this.#running = Promise.all([this.#run(), this.#session.runHeartbeats()]);
  }

  assigned(): { topic: string; partition: number }[] {
    return this.#assigned.active();
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    const { cluster, clock } = this.#runtime;
    const ended = this.#assigned.stop();
    // A rejoin is triggered early, so that idle partitions need not wait for the running batches.
    const cancel = clock.after(IDLE_HANDOVER_MS, () => this.#rejoin.raise());
    await ended;
    cancel();
    this.#left = true;
    this.#rejoin.raise();
    this.#session.stop();
    // A member that disconnects before it learns its id cannot leave, and the group would wait for it.
    const hangUp = clock.after(this.#session.identity.member === '' ? MEMBER_ID_TIMEOUT_MS : 0, () =>
      cluster.connections.closeChannels(this.#channel),
    );
    await this.#running;
    hangUp();
    await this.#session.leave();
    cluster.connections.closeChannels(this.#channel);
  }

  /** Joins the group, and joins again at each rebalance. */
  async #run(): Promise<void> {
    const { logger } = this.#runtime;
    for (let failures = 0; !this.#left;) {
      try {
        this.#joining = true;
        await this.#join();
        failures = 0;
        this.#joining = false;
        await this.#untilRebalance();
      } catch (error) {
        this.#joining = false;
        if (this.#left) return;
        const failure = toLogError(error);
        const refused = failure instanceof Error && 'canRetry' in failure && failure.canRetry === false;
        if (failures === 0 || refused) logger?.warn({ err: failure, group: this.#group }, 'not joined yet');
        failures += 1;
        await this.#rejoin.wait(refused ? REFUSED_REJOIN_DELAY_MS : REJOIN_DELAY_MS);
      }
    }
  }

  async #untilRebalance(): Promise<void> {
    while (!(await this.#rejoin.wait(RECOUNT_EVERY_MS)))
      void Promise.all([this.#rejoinIfResized(), this.#rejoinIfRenamed()]);
  }

  /** If an installation's name has changed during a rebalance, its members take each other for strangers until the next. */
  async #rejoinIfRenamed(): Promise<void> {
    if (this.#hasStrangers && (await this.#identify()) !== this.#joinedAs) this.#rejoin.raise();
  }

  /** Falls back on the last name, so that one installation's outage does not hold up a rebalance. */
  #identify(): Promise<string | undefined> | undefined {
    return this.#installation?.identify().catch(() => this.#joinedAs);
  }

  /** Rejoins if a topic has more partitions than were assigned. It never rejects: a failed count is repeated later. */
  async #rejoinIfResized(): Promise<void> {
    for (const [topic, shared] of this.#shared) {
      const now = await this.#runtime.cluster.recentPartitionCount(topic).catch(() => shared);
      if (now !== shared) this.#rejoin.raise();
    }
  }

  async #join(): Promise<void> {
    const { cluster, sessionMs, rebalanceMs } = this.#runtime;
    const [group, protocol] = [this.#group, PROTOCOL];
    for (;;) {
      if (this.#installation) this.#joinedAs = await this.#identify();
      const subscription = encodeSubscription({
        installation: this.#joinedAs,
        topics: this.#stopping ? [] : this.#topics,
        owned: this.#assigned.owned(),
      });
      const request = { group, member: this.#session.identity.member, sessionMs, rebalanceMs, protocol, subscription };
      const joined = await cluster.callCoordinator(group, (connection) => connection.join(request), {
        channel: `${this.#channel} join`,
        withinMs: rebalanceMs + 10_000,
      });
      if (joined.error === 'MEMBER_ID_REQUIRED') this.#session.setIdentity(joined.member);
      if (this.#left) return;
      if (joined.error === 'MEMBER_ID_REQUIRED') continue;
      if (MEMBERSHIP_LOST_CODES.has(joined.error)) this.#lose();
      else if (await this.#sync(requireGroupSuccess(cluster, group, joined))) return;
    }
  }

  /**
   * Completes a rebalance by SyncGroup.
   * @returns false if the next rebalance has begun already.
   */
  async #sync(joined: JoinResponse): Promise<boolean> {
    const { cluster, clock, rebalanceMs } = this.#runtime;
    const group = this.#group;
    this.#session.setIdentity(joined.member, joined.generation);
    this.#shared = new Map();
    const assignments = joined.leader === joined.member ? await this.#share(joined.members) : [];
    const sent = clock.elapsed();
    const request = { ...this.#session.identity, assignments };
    const synced = await cluster.callCoordinator(group, (connection) => connection.sync(request), {
      channel: `${this.#channel} join`,
      withinMs: rebalanceMs + 10_000,
    });
    if (synced.error === 'REBALANCE_IN_PROGRESS') return false;
    if (MEMBERSHIP_LOST_CODES.has(synced.error)) {
      this.#lose();
      return false;
    }
    requireGroupSuccess(cluster, group, synced);
    this.#session.startLease(sent);
    this.#hasStrangers = isSharedAssignment(synced.assignment);
    this.#installation?.onShared(this.#hasStrangers);
    await this.#assigned.reconcile(decodeAssignment(synced.assignment));
    return true;
  }

  /** Assigns the partitions to all members, as the group's leader. */
  async #share(members: JoinResponse['members']): Promise<{ member: string; assignment: Buffer }[]> {
    const readers = members.map(({ member, subscription }) => ({ member, ...decodeSubscription(subscription) }));
    const partitions = new Map<string, number>();
    for (const topic of new Set(readers.flatMap(({ topics }) => topics)))
      partitions.set(topic, await this.#runtime.cluster.partitionCount(topic));
    this.#shared = partitions;
    // Each installation gets all partitions. So do the members that name none, which may belong to any.
    const installations = Map.groupBy(readers, ({ installation }) => installation);
    const isShared = [...installations.keys()].filter(Boolean).length > 1;
    return [...installations.values()]
      .flatMap((own) => [...assignPartitions(own, partitions)])
      .map(([member, assigned]) => ({
        member,
        assignment: encodeAssignment(assigned, isShared),
      }));
  }

  /** Gives up all partitions after the group has removed this member. */
  #lose(): void {
    this.#session.reset();
    this.#assigned.loseAll();
  }

  /** Handles an error of a heartbeat or a commit. It is ignored during a join, whose own response reports any error. */
  #handleError(error: KafkaErrorCode): void {
    if (error === 'NONE' || this.#joining) return;
    if (MEMBERSHIP_LOST_CODES.has(error)) this.#lose();
    else if (error !== 'REBALANCE_IN_PROGRESS') requireGroupSuccess(this.#runtime.cluster, this.#group, { error });
    this.#rejoin.raise();
  }
}
