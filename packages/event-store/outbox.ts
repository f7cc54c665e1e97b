import type { Envelope } from '@tradewind/messages/envelope.ts';

/**
 * The part of the outbox for one broker. Each broker has its own lane, so that an outage of one does not stop the
 * other.
 */
export type OutboxLane = 'log' | 'tasks';

/**
 * Returns the `Wakeup` channel that tells a lane's relay of new rows.
 * @param name of the store.
 */
export function outboxChannel(name: string, lane: OutboxLane): string {
  return `outbox:${name}:${lane}`;
}

/**
 * Some events are also published split into parts, such as one event for each product. `made`: the relay derives the
 * parts when it publishes. `stored`: the store has them as events already. If unset, the service decides.
 */
export type EventParts = 'made' | 'stored';

export type OutboxRow =
  | { id: number; lane: 'log'; topic: string; key: string; envelope: Envelope; parts?: EventParts }
  | { id: number; lane: 'tasks'; exchange: string; routingKey: string; envelope: Envelope; redelivered?: true };

/**
 * What the relay needs from a database: the rows that wait, and a lease that decides which relay may remove them. A store
 * need not keep a row for each event: it may keep the position up to which events are published.
 */
export interface Outbox {
  /**
   * Acquires or renews the lease of a lane for `ttlMs`. The epoch rises with each new holder.
   * @returns the epoch, or undefined while another relay holds the lease.
   */
  acquireLease(lane: OutboxLane, holder: string, ttlMs: number): Promise<number | undefined>;
  /**
   * Returns the milliseconds that are left of another relay's lease: less than 0 once it has expired, and undefined if no
   * other relay has it. An adapter may lack the method. A stall of its database then moves the lease.
   */
  leaseLeftMs?(lane: OutboxLane, asker: string): Promise<number | undefined>;
  /** Releases the lease, if `holder` has it. */
  releaseLease(lane: OutboxLane, holder: string): Promise<void>;
  /**
   * Returns unpublished rows with an id above `floor`, in the order of ids. Rows that were passed to `removePublished`
   * just before are left out, even if that call was not awaited. A page of large rows may end before `limit`.
   */
  scan(lane: OutboxLane, floor: number, limit: number): Promise<OutboxRow[]>;
  /**
   * Returns the id up to which no new row can appear: every transaction that was given a lower one has ended. A scan
   * that begins there skips nothing. It never decreases.
   */
  highWaterMark(lane: OutboxLane): Promise<number>;
  /**
   * Removes published rows from the outbox, provided that `epoch` is still the epoch of the lane's lease.
   * @returns whether it is
   */
  removePublished(lane: OutboxLane, epoch: number, ids: number[]): Promise<boolean>;
  /**
   * Stores the number of log partitions over which event keys are spread, unless a number is stored already.
   * @param options with `raise`, a lower stored number is replaced.
   * @returns the stored number.
   */
  pinPartitions(partitions: number, options?: { raise: boolean }): Promise<number>;
  /** Returns the `parts` setting that applies to events appended now. A store without that setting lacks the method. */
  defaultParts?(): Promise<EventParts | undefined>;
  /** How many rows wait, and the age of the oldest in ms: for metrics and the console. */
  backlog(lane: OutboxLane): Promise<{ rows: number; oldestMs: number }>;
}
