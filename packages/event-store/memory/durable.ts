import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { OutboxLane, OutboxRow } from '../outbox.ts';
import type { Level, StoredResponse, Snapshot, Timer } from '../port.ts';
import type { DurableBacklog } from './backlog.ts';

interface Lease {
  holder: string;
  epoch: number;
  expiresAt: number;
}
export interface StoredEvent {
  position: number;
  event: Envelope;
  at: number;
}

/** The data of an in-memory store, which survives a simulated crash. All values in it are frozen. */
export class DurableState {
  readonly streams = new Map<string, Envelope[]>();
  readonly events: StoredEvent[] = [];
  /** When each message was handled, by consumer and message id as JSON. */
  readonly inbox = new Map<string, number>();
  /** The stored responses, by scope and idempotency key as JSON. */
  readonly responses = new Map<string, StoredResponse>();
  readonly timers = new Map<string, Timer>();
  readonly levels = new Map<string, Level>();
  readonly backlogs = new Map<string, DurableBacklog>();
  readonly tombstones = new Set<string>();
  readonly snapshots = new Map<string, Snapshot>();
  /** The rows of the outbox by id, in order. An event gets a row only if `relayPosition` moved past it unpublished. */
  readonly outbox = { log: new Map<number, StoredEvent>(), tasks: new Map<number, { row: OutboxRow; at: number }>() };
  /** Every event beyond this position has yet to be published to the log. */
  relayPosition = 0;
  readonly leases = new Map<OutboxLane, Lease>();
  pinnedPartitions: number | undefined;
  /** The last value of the sequence that events and outbox rows share. */
  position = 0;

  version(stream: string): number {
    return this.streams.get(stream)?.length ?? 0;
  }

  /** Returns the events beyond a position, in order. */
  eventsAfter(position: number, limit = Infinity): StoredEvent[] {
    const { events } = this;
    let from = 0;
    for (let past = events.length; from < past;) {
      const middle = (from + past) >> 1;
      if ((events[middle]?.position ?? 0) <= position) from = middle + 1;
      else past = middle;
    }
    return events.slice(from, from + limit);
  }

  /** Returns the events beyond a position that have yet to be published to the log, in order. */
  waitingEvents(after = 0, limit = Infinity): StoredEvent[] {
    const passed = [...this.outbox.log.values()].filter(({ position }) => position > after);
    return [...passed, ...this.eventsAfter(Math.max(after, this.relayPosition), limit)].slice(0, limit);
  }
}
