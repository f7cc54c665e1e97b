import type { Clock, Job } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { LogRecord, Position, SubscribeOptions, Subscription } from '../port.ts';
import { Fetcher } from './fetcher.ts';
import { PartitionConsumer, type PartitionConsumerContext } from './partition-consumer.ts';
import { assignedTo } from './assignment.ts';
import { Signal } from './signal.ts';
import {
  partitionName,
  type GroupStore,
  type GroupView,
  type Membership,
  type PartitionEnd,
  type TopicPartition,
} from './store.ts';

/** The dependencies that all group members in one process share. */
export interface GroupRuntime {
  store: GroupStore;
  clock: Clock;
  logger?: Logger;
  /** The wakeup channel, which also reaches members in other processes. */
  wakeup: Wakeup;
  /** A member without a heartbeat for this long loses its partitions. */
  leaseMs: number;
  pollMs: number;
  /** The default for subscriptions that do not set `gatherMs`. */
  lingerMs: number;
  /** Gets the records that a member has fetched, so that it can `offer` them to the others in its process. */
  onFetched?(records: LogRecord[]): void;
}

/** The wakeup channel that signals new records in a partition. */
export const partitionChannel = (partition: TopicPartition): string => `log:${partitionName(partition)}`;
/** The wakeup channel that signals a change of a group's members or leases. */
export const groupChannel = (group: string): string => `log-group:${group}`;
/** The wakeup channel that signals the end of a member's rest. */
const awakeChannel = (group: string): string => `log-awake:${group}`;

/** Wakes the readers of the partitions that were just published to. */
export function wakeReaders(wakeup: Pick<Wakeup, 'wake'>, topic: string, positions: Position[]): void {
  for (const partition of new Set(positions.map((each) => each.partition)))
    wakeup.wake(partitionChannel({ topic, partition }));
}

const DEFAULT_BATCH_SIZE = 500;
const HEARTBEAT_RETRY_MS = 500;
const EARLY_MS = 5;
/** Of slow heartbeats in a row, only every nth one moves partitions, since the other members' heartbeats are as slow. */
const BALANCE_EVERY_SLOW_BEATS = 4;

/** One member of a group: it sends heartbeats, leases its share of the partitions and consumes them. */
export class GroupMember implements Subscription {
  readonly #runtime: GroupRuntime;
  readonly #membership: Membership;
  readonly #context: PartitionConsumerContext;
  readonly #fetcher: Fetcher;
  readonly #heartbeatDue: Signal;
  readonly #job: Job;
  /** How many offered records the member takes at once. One that fetches for each record takes none. */
  readonly #offerLimit: number;
  /** Ends the listening to each channel that ends a rest. */
  readonly #watched = new Map<string, () => void>();
  readonly #consumers = new Map<string, PartitionConsumer>();
  #unlisten: () => void = () => undefined;
  #leasedUntil = 0;
  /** Whether the last heartbeat was the first after a rest. The other members have rested too, and only seem dead. */
  #hasRested = false;
  #slowBeats = 0;
  #stopping: Promise<void> | undefined;
  #left = false;
  #running: Promise<unknown> = Promise.resolve();

  constructor(
    runtime: GroupRuntime,
    id: string,
    subscription: SubscribeOptions,
    handle: (batch: LogRecord[]) => Promise<void>,
  ) {
    const { store, clock, logger, pollMs, lingerMs } = runtime;
    const { group, topics, loadPosition, maxBatchSize = DEFAULT_BATCH_SIZE, gatherMs = lingerMs } = subscription;
    const leased = () => clock.elapsed() < this.#leasedUntil;
    this.#runtime = runtime;
    this.#membership = { group, member: id, topics: [...new Set(topics)] };
    this.#offerLimit = subscription.isUrgent ? maxBatchSize : 0;
    this.#job = jobOf(clock, 'group', group);
    this.#heartbeatDue = new Signal(this.#job);
    this.#context = {
      clock,
      logger,
      store,
      handle,
      position: loadPosition,
      hasValidLease: leased,
      onIdle: () => this.#fetcher.notifyCapacity(),
      listen: (partition, task) =>
        runtime.wakeup.listen(partitionChannel(partition), () => {
          task();
          this.#fetcher.notifyRecords();
        }),
    };
    this.#fetcher = new Fetcher({
      clock,
      logger,
      store,
      group,
      leased,
      batch: maxBatchSize,
      pollMs,
      gatherMs,
      waiters: subscription.waiters,
      onFetched: runtime.onFetched,
      consumers: () => this.#consumers.values(),
    });
  }

  /**
   * Joins the group and acquires the free partitions.
   * @throws CodedError `topic-unknown` · `log-unavailable`
   */
  async start(from: 'beginning' | 'end'): Promise<void> {
    const { store, wakeup } = this.#runtime;
    const { group } = this.#membership;
    await store.join(this.#membership, from);
    try {
      await this.#beat();
    } catch (error) {
      await store.leave(this.#membership).catch(() => undefined);
      throw error;
    }
    wakeup.wake(groupChannel(group));
    this.#unlisten = wakeup.listen(groupChannel(group), () => (this.#job.wake(), this.#heartbeatDue.raise()));
    this.#running = Promise.all([this.#fetcher.run(), this.#beats()]);
  }

  /** The group that this member reads for, until it has left. */
  get group(): string | undefined {
    return this.#left ? undefined : this.#membership.group;
  }

  assigned(): { topic: string; partition: number }[] {
    return [...this.#consumers.values()]
      .filter((each) => !each.stopping)
      .map(({ lease: { topic, partition } }) => ({ topic, partition }));
  }

  /** Takes records that another member has fetched. That saves the fetch of those that are not urgent. */
  offer(records: LogRecord[]): void {
    const [first] = records;
    if (first && this.#offerLimit > 0) this.#consumers.get(partitionName(first))?.offer(records, this.#offerLimit);
  }

  /** Fetches a partition if this member reads it, and has not come to its end. */
  noteEnd(end: PartitionEnd): void {
    const consumer = this.#consumers.get(partitionName(end));
    if (!consumer?.isBefore(end.next)) return;
    consumer.notifyRecords();
    this.#fetcher.notifyRecords();
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    const { store, wakeup, logger } = this.#runtime;
    this.#unlisten();
    this.#fetcher.stop();
    this.#heartbeatDue.raise();
    await Promise.all([...this.#consumers].map(([name, consumer]) => this.#giveUp(name, consumer)));
    this.#left = true;
    this.#heartbeatDue.raise();
    await this.#running;
    for (const unlisten of this.#watched.values()) unlisten();
    await Promise.all([...this.#consumers].map(([name, consumer]) => this.#drop(name, consumer)));
    try {
      await store.leave(this.#membership);
    } catch (error) {
      logger?.warn({ err: error, ...this.#membership }, 'could not leave the group: its leases will expire');
    }
    wakeup.wake(groupChannel(this.#membership.group));
  }

  async #beats(): Promise<void> {
    const { leaseMs, logger } = this.#runtime;
    let failures = 0;
    while (!this.#left) {
      const isDueSoon = failures > 0 || this.#hasRested || this.#slowBeats > 0;
      await this.#heartbeatDue.wait(isDueSoon ? Math.min(leaseMs / 3, HEARTBEAT_RETRY_MS) : this.#untilHeartbeat());
      if (this.#left) return;
      try {
        await this.#beat();
        failures = 0;
      } catch (error) {
        failures += 1;
        if (failures === 1) logger?.warn({ err: error, ...this.#membership }, 'heartbeat failed');
      }
    }
  }

  /** Where polls rest, the members of a process send their heartbeats at the same moments, so that they share a statement. */
  #untilHeartbeat(): number {
    const [{ clock }, everyMs] = [this.#runtime, this.#runtime.leaseMs / 3];
    // A timer may fire a little early, and the next heartbeat must not follow at once then.
    return clock.scheduling ? everyMs - ((clock.elapsed() + EARLY_MS) % everyMs) + EARLY_MS : everyMs;
  }

  /**
   * A record in any partition wakes all members of a resting group, since those that went on resting would be taken for dead.
   * So does a member that wakes: a record that is not urgent may be found by its process alone.
   */
  #watchForWaking({ claims }: GroupView): void {
    const { clock, wakeup } = this.#runtime;
    const wake = () => {
      this.#job.wake();
      if (clock.elapsed() >= this.#leasedUntil) this.#heartbeatDue.raise();
    };
    for (const channel of [awakeChannel(this.#membership.group), ...claims.map(partitionChannel)])
      if (!this.#watched.has(channel)) this.#watched.set(channel, wakeup.listen(channel, wake));
  }

  async #beat(): Promise<void> {
    const { store, clock, wakeup, leaseMs } = this.#runtime;
    const sent = clock.elapsed();
    // A stopping member reports no topics, so that the others may acquire each of its partitions once it is released.
    const view = await store.heartbeat(
      this.#stopping ? { ...this.#membership, topics: [] } : this.#membership,
      leaseMs,
    );
    this.#dropLost(view);
    if (clock.scheduling) this.#watchForWaking(view);
    this.#noteRenewal(sent);
    if (this.#hasRested) {
      this.#job.wake();
      wakeup.wake(awakeChannel(this.#membership.group));
    }
    this.#fetcher.notifyCapacity();
    if (!this.#stopping && !this.#hasRested && this.#slowBeats === 0) await this.#balance(view);
  }

  /** Notes that the heartbeat sent at `sent` was answered, and whether it followed a rest or was slow. */
  #noteRenewal(sent: number): void {
    const { clock, leaseMs } = this.#runtime;
    const isFirst = this.#leasedUntil <= 0;
    this.#hasRested = clock.scheduling !== undefined && !isFirst && sent > this.#leasedUntil - leaseMs / 2;
    const isSlow = !isFirst && clock.elapsed() - sent > leaseMs / 4;
    this.#slowBeats = isSlow ? (this.#slowBeats + 1) % BALANCE_EVERY_SLOW_BEATS : 0;
    this.#leasedUntil = sent + leaseMs;
  }

  /** Drops the partitions that other members have acquired. */
  #dropLost({ claims }: GroupView): void {
    const mine = new Map(
      claims.filter((each) => each.holder === this.#membership.member).map((each) => [partitionName(each), each.epoch]),
    );
    for (const [name, consumer] of this.#consumers) {
      if (mine.get(name) === consumer.lease.epoch) continue;
      consumer.loseLease();
      void this.#drop(name, consumer);
    }
  }

  /** Releases partitions beyond this member's share and acquires free ones up to it. */
  async #balance(view: GroupView): Promise<void> {
    const { store, leaseMs } = this.#runtime;
    const { group, member } = this.#membership;
    const mine = assignedTo(view, member);
    for (const [name, consumer] of this.#consumers)
      if (!mine.has(name) && !consumer.stopping) void this.#giveUp(name, consumer);
    const loose = view.claims.filter((claim) => !this.#consumers.has(partitionName(claim)));
    const left = loose.filter((claim) => claim.holder === member && !mine.has(partitionName(claim)));
    if (left.length > 0) await store.release(left.map((claim) => ({ ...claim, group, member })));
    const free = loose.filter((claim) => mine.has(partitionName(claim)) && (!claim.holder || claim.holder === member));
    if (free.length === 0) return;
    for (const taken of await store.acquire(this.#membership, free, leaseMs))
      this.#consumers.set(partitionName(taken.lease), new PartitionConsumer(taken, this.#context));
  }

  async #giveUp(name: string, consumer: PartitionConsumer): Promise<void> {
    const { store, wakeup, logger } = this.#runtime;
    await this.#drop(name, consumer);
    try {
      await store.release([consumer.lease]);
    } catch (error) {
      logger?.warn({ err: error, ...consumer.lease }, 'partition not released yet');
    }
    wakeup.wake(groupChannel(this.#membership.group));
  }

  /**
   * Stops consuming a partition. Its consumer stays listed until its batch has ended, so that no second batch runs
   * concurrently.
   */
  async #drop(name: string, consumer: PartitionConsumer): Promise<void> {
    await consumer.drain();
    if (this.#consumers.get(name) === consumer) this.#consumers.delete(name);
  }
}
