import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Part } from '@tradewind/declaration/part.ts';
import type { ServicePorts } from '@tradewind/declaration/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { isDeletion, type Closure } from '@tradewind/declaration/tenants/closures.ts';
import { withoutDeleted } from '@tradewind/engine/tenants/gated-ports.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore, Removing } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** The job of retention, with the stores and the log of a whole system. */
export interface RetentionJob {
  system: Pick<System, 'services' | 'retention' | 'abandoned' | 'external'>;
  /** Returns a service's adapters, without sealing. The log must allow `truncate`. */
  portsOf(declared: DeclaredService): Pick<ServicePorts, 'store' | 'continuity' | 'log' | 'lot' | 'closures'>;
  runtime: Pick<ServiceRuntime, 'clock' | 'random' | 'logger'>;
  /** Ends a pass between two batches. The next one goes on from there. */
  signal?: AbortSignal | undefined;
  /** Is called after each batch, with the counts so far. */
  onProgress?: ((counts: ServiceCounts[]) => void) | undefined;
  /** Selects the parts that never run, as in a simulation. Their groups hold nothing back. */
  isAbsent?(part: Part): boolean;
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
  store: EventStore & Outbox & Removing;
  log: Log;
  /** The tenants that are deleted, or being deleted. */
  deleted: Closure[] | undefined;
  counts: ServiceCounts;
}

/** One pass of the job. */
export interface Pass extends RetentionJob {
  keepers: Keeper[];
  /** The log is cut before this time, in epoch milliseconds. */
  horizon: number;
  /** Whether an event is before the horizon by a margin, so that the log has surely dropped it. */
  isOld(event: Envelope): boolean;
  /** Leaves the databases to the services for a moment. @throws the signal's reason */
  rest(): Promise<void>;
}

/** Opens the stores of a pass. Each refuses further calls if its database is restored meanwhile. */
export async function openKeepers({ system, portsOf }: RetentionJob): Promise<Keeper[]> {
  const keepers: Keeper[] = [];
  for (const declared of system.services.filter(({ needs, retention }) => needs.store && retention)) {
    const [{ name: service }, { log, continuity, closures, store: unbound }] = [declared, portsOf(declared)];
    const store = continuity ? continuity.bind((await continuity.identify()).run) : unbound;
    if (!log || !canRemove(store))
      refuseDeclaration(`retention needs the log of ${service}, and a store that can delete`);
    const deleted = await closures?.list().then((all) => all.filter(isDeletion));
    keepers.push({
      service,
      declared,
      store,
      log: withoutDeleted(log, deleted, declared.tenants),
      deleted,
      counts: { service, records: 0, sagas: 0, aggregates: 0, otherStreams: 0, receipts: 0 },
    });
  }
  return keepers;
}

function canRemove(store: ServicePorts['store']): store is Keeper['store'] {
  return store?.remove !== undefined;
}
