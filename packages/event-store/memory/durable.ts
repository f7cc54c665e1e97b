import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { OutboxLane, OutboxRow } from '../outbox.ts';
import type { Level, StoredResponse, Snapshot, Timer } from '../port.ts';

interface Lease {
  holder: string;
  epoch: number;
  expiresAt: number;
}
interface OutboxEntry {
  row: OutboxRow;
  at: number;
}

/** What survives a crash of a store in memory. All values in it are frozen. */
export class DurableState {
  readonly streams = new Map<string, Envelope[]>();
  readonly events: { position: number; event: Envelope }[] = [];
  /** When each message was handled, by consumer and message id as JSON. */
  readonly inbox = new Map<string, number>();
  /** By scope and key, as JSON. */
  readonly responses = new Map<string, StoredResponse>();
  readonly timers = new Map<string, Timer>();
  readonly levels = new Map<string, Level>();
  readonly snapshots = new Map<string, Snapshot>();
  /** By id, in its order. */
  readonly outbox: Record<OutboxLane, Map<number, OutboxEntry>> = { log: new Map(), tasks: new Map() };
  readonly leases = new Map<OutboxLane, Lease>();
  pinnedPartitions: number | undefined;
  /** The sequence that events and outbox rows share. */
  position = 0;

  version(stream: string): number {
    return this.streams.get(stream)?.length ?? 0;
  }
}
