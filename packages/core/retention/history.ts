import type { LogRecord } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { FindTombstones, Folds } from './expires-with.ts';

/**
 * Under this partition, the log of a service with retention has the stored events that a topic has dropped. Their offsets are
 * their positions in the store.
 */
export const HISTORY_PARTITION = -1;

/** What a service with retention can ask the services whose events it folds. */
export interface Expiries {
  findTombstones: FindTombstones;
  /** Whether retention has begun to delete in a service. */
  hasBegun(service: string): Promise<boolean>;
  /** Whether a service may have deleted events that a fold's keys outlive, although its `expiresWith` names other kinds. */
  hasOutlived?(service: string, folds: Folds): Promise<boolean>;
}

export function toHistoryRecord(topic: string, { position, event }: { position: number; event: Envelope }): LogRecord {
  return {
    topic,
    partition: HISTORY_PARTITION,
    offset: position,
    key: event.partitionkey,
    envelope: event,
    at: Date.parse(event.time),
  };
}

export function isHistory({ partition }: Pick<LogRecord, 'partition'>): boolean {
  return partition === HISTORY_PARTITION;
}
