import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Share } from '@tradewind/chassis/share.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import type { Sealer } from '@tradewind/core/privacy/sealer.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Closure } from '@tradewind/core/tenants/closures.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore, Removing, StoreClock } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** The job of retention, with the stores and the log of a whole system. */
export interface RetentionJob {
  system: Pick<System, 'services' | 'retention' | 'abandoned' | 'external' | 'invariants'>;
  /** Returns a service's adapters, without sealing. The log must allow `truncate`. */
  portsOf(declared: DeclaredService): Pick<ServicePorts, 'store' | 'continuity' | 'log' | 'lot' | 'closures' | 'keys'>;
  /** Asks the databases, for one pass, what they store beyond the declaration. */
  openRemoved?(): Promise<Removed>;
  runtime: Pick<ServiceRuntime, 'clock' | 'random' | 'logger'>;
  /** Ends a pass between two batches. The next one goes on from there. */
  signal?: AbortSignal | undefined;
  /** Is called after each batch, with the counts so far. */
  onProgress?: ((counts: ServiceCounts[], share?: Share) => void) | undefined;
  /** Lets the log be cut although Kafka hides some groups from the job. */
  ignoresUnseenGroups?: boolean | undefined;
  /** Selects the parts that never run, as in a simulation. Their groups hold nothing back. */
  isAbsent?(part: Part): boolean;
}

/** What is stored of services, views and projections that the system no longer declares. */
export interface Removed {
  /** Each store has a declaration without parts. Only an abandoned one is given up: another release may run the others. */
  stores: { declared: DeclaredService; store: EventStore; isAbandoned: boolean }[];
  /** Drops the abandoned views that have not run since the horizon. @returns a sentence for each thing that stays */
  expire(pass: Pick<Pass, 'horizon' | 'dryRun' | 'signal'>): Promise<string[]>;
  stop(): Promise<void>;
}

/** What a pass has deleted of one service, or would delete. */
export interface ServiceCounts {
  service: string;
  records: number;
  sagas: number;
  aggregates: number;
  /** The streams of workers and of the runtime. A dry run counts neither them nor receipts. */
  otherStreams: number;
  receipts: number;
}

/** A service whose data expires. */
export interface Keeper {
  service: string;
  declared: DeclaredService;
  store: EventStore & Outbox & Removing & StoreClock;
  log: Log;
  /** The tenants that are deleted, or being deleted. */
  deleted: Closure[] | undefined;
  /** Opens personal values. */
  sealer: Sealer;
  /** Set if the service is gone, so that nothing publishes its notices. */
  isAbandoned: boolean;
  /** The stored names of the parts that are gone, and whose data is given up. */
  givenUp: string[];
  /** What some running process keeps: see `RunningProcess`. */
  lasting: string[];
  counts: ServiceCounts;
  /** The causes by which old data stays, each with one such event. */
  left: Map<string, Envelope>;
  /** The last events of streams that wait for others, which this pass may yet delete. */
  waiting: Envelope[];
}

/** One pass of the job. */
export interface Pass extends RetentionJob {
  keepers: Keeper[];
  /** The log is cut before this time, in epoch milliseconds. */
  horizon: number;
  /** Set if the pass only counts. */
  dryRun?: boolean | undefined;
  /** Whether an event is before the horizon by a margin, by its writer's clock and by the database's, so that the log has surely dropped it. */
  isOld(event: Envelope): boolean;
  /** Leaves the databases to the services for a moment. @throws the signal's reason */
  rest(share?: Share): Promise<void>;
}
