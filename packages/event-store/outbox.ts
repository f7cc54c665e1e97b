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
 * Whether an event's parts are published as events of their own: `made` by the relay, or not, because they are already
 * `stored`. Without either, the service decides.
 */
export type EventParts = 'made' | 'stored';

export type OutboxRow =
  | { id: number; lane: 'log'; topic: string; key: string; envelope: Envelope; parts?: EventParts }
  | { id: number; lane: 'tasks'; exchange: string; routingKey: string; envelope: Envelope };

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
  /** Releases the lease, if `holder` has it. */
  releaseLease(lane: OutboxLane, holder: string): Promise<void>;
  /** Rows with an id above `floor`, in the order of ids; without those that a call of `removePublished` right before removes, even if it is not awaited. */
  scan(lane: OutboxLane, floor: number, limit: number): Promise<OutboxRow[]>;
  /**
   * Returns the id up to which no new row can appear: every transaction that was given a lower one has ended. A scan
   * that begins there skips nothing. It never decreases.
   */
  highWaterMark(lane: OutboxLane): Promise<number>;
  /** Takes published rows out of the outbox if `epoch` still leads. @returns whether it leads. */
  removePublished(lane: OutboxLane, epoch: number, ids: number[]): Promise<boolean>;
  /**
   * Stores the number of log partitions over which event keys are spread, unless a number is stored already.
   * @returns the stored number.
   */
  pinPartitions(partitions: number): Promise<number>;
  /** Returns `parts` as a row would have it now. A store that has no such setting lacks the method. */
  defaultParts?(): Promise<EventParts | undefined>;
  /** How many rows wait, and the age of the oldest in ms: for metrics and the console. */
  backlog(lane: OutboxLane): Promise<{ rows: number; oldestMs: number }>;
}
