import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { measureConsumers } from '@tradewind/log/metrics.ts';
import type { Log } from '@tradewind/log/port.ts';
import { countDeliveries } from '@tradewind/tasks/metrics.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import type { FailureRecorder } from '../../commands/dead-letters/failures.ts';
import type { ServiceBacklogs } from '../../commands/runtime/backlog/backlogs.ts';
import { actAsSender, actAsSystem, attributeAppend, attributePublish } from '../../http/runtime/attribution.ts';
import type { CreatedPart } from '../../parts/part.ts';
import type { Sealing } from '../../privacy/personal-data.ts';
import type { TenantGate } from '../../tenants/runtime/gate.ts';
import { dropDeletedCommands, hideDeletedEvents, refuseDeletedAppends } from '../../tenants/runtime/gated-ports.ts';
import type { InMemoryHandOver } from '../../workers/runtime/hand-over/in-memory.ts';
import { followStoredPositions } from './follow-positions.ts';
import type { PausableService } from './pausable-service.ts';

// This file lists all that lies between a service's parts and its adapters, in the order in which a message meets it.
// staged-ports.ts builds `context.store`, `context.tasks` and `context.log` from these lists.

/** What the stages work with. A service has only those that its declaration and its topology need. */
export interface Mechanisms {
  runtime: ServiceRuntime;
  /** The parts that have `aroundAppend`. */
  hooks?: readonly CreatedPart[];
  sealing?: Sealing | undefined;
  gate?: TenantGate | undefined;
  handOver?: InMemoryHandOver | undefined;
  backlogs?: ServiceBacklogs | undefined;
  failures?: FailureRecorder | undefined;
  pausable?: PausableService | undefined;
  /** Whether the service's database can be restored to an earlier state than the log has. */
  isRestorable?: boolean | undefined;
  /** Is set if the service has consumer groups. */
  lag?: Log['lag'] | undefined;
}

/**
 * Wraps an operation, or returns undefined if the service does not need this stage. A stage that has nothing to wait for must
 * not be `async`, since each promise costs every message time.
 * @param inner the operation on the adapter's side of this stage
 */
type Stage<Operation> = (inner: Operation, mechanisms: Mechanisms) => Operation | undefined;

type Stages<Operation> = Record<string, Stage<Operation>>;

/** From a part's `store.append` to the event store. `guardStore` comes last, since it chooses the connection. */
export const APPEND: Stages<EventStore['append']> = {
  partHooks: (inner, { hooks }) => hooks?.reduce((append, part) => part.aroundAppend?.(append) ?? append, inner),
  // No later stage may see a personal value in clear.
  sealPersonalValues: (inner, { sealing }) => sealing?.store?.sealAppend(inner),
  namePrincipal: (inner) => attributeAppend(inner),
  refuseDeletedTenants: (inner, { gate }) => gate && refuseDeletedAppends(inner, gate),
  handOverCommands: (inner, { handOver }) => handOver?.takeFromAppend(inner),
};

/** From a part's `tasks.publish` to the work queue. Events need no such list: the relay publishes them as they are stored. */
export const PUBLISH: Stages<Tasks['publish']> = {
  sealPersonalValues: (inner, { sealing }) => sealing?.brokers.sealPublish(inner),
  namePrincipal: (inner) => attributePublish(inner),
  addToOwnBacklog: (inner, { backlogs }) => backlogs?.takePlaced(inner),
};

/** From the work queue to the handler that a part has given to `tasks.consume`. The outcome returns through the same stages. */
export const DELIVER_COMMAND: Stages<Tasks['consume']> = {
  pauseAfterRestore: (inner, { pausable }) => pausable?.pauseConsumers(inner),
  // Commands that are handed over, and the rows of backlogs, join the messages here and pass all later stages too.
  addHandedOver: (inner, { handOver }) => handOver?.deliverBeside(inner),
  waitInBacklog: (inner, { backlogs }) => backlogs?.deliverInTurn(inner),
  dropDeletedTenants: (inner, { gate }) => gate && dropDeletedCommands(inner, gate),
  recordFailures: (inner, { failures }) => failures?.watch(inner),
  actAsSender: (inner) => actAsSender(inner),
  // No earlier stage may see a personal value in clear, or an error that quotes one.
  openPersonalValues: (inner, { sealing }) => sealing?.brokers.openDeliveries(inner),
  count: (inner, { runtime }) => countDeliveries({ consume: inner }, runtime.metrics),
};

/** The first stages from the log to any reader. The runtime's own readers pass only these. */
export const CHECK_EVENTS: Stages<Log['subscribe']> = {
  hideDeletedTenants: (inner, { gate }) => gate && hideDeletedEvents(inner, gate),
  rewindAfterRestore: (inner, { isRestorable, runtime }) =>
    isRestorable ? followStoredPositions(inner, runtime) : undefined,
  pauseAfterRestore: (inner, { pausable }) => pausable?.pauseSubscriptions(inner),
};

/** From the log to the handler that a part has given to `log.subscribe`. */
export const DELIVER_EVENTS: Stages<Log['subscribe']> = {
  ...CHECK_EVENTS,
  actAsSystem: (inner) => actAsSystem(inner),
  openPersonalValues: (inner, { sealing }) => sealing?.brokers.openBatches(inner),
  measure: (subscribe, { lag, runtime }) => lag && measureConsumers({ subscribe, lag }, runtime),
};

/** Builds an operation whose message goes from a part to an adapter. */
export function towardsAdapter<Operation>(stages: Stages<Operation>, ofAdapter: Operation, mechanisms: Mechanisms) {
  return Object.values(stages).reduceRight((inner, stage) => stage(inner, mechanisms) ?? inner, ofAdapter);
}

/** Builds an operation whose messages go from an adapter to a part. */
export function towardsPart<Operation>(stages: Stages<Operation>, ofAdapter: Operation, mechanisms: Mechanisms) {
  return Object.values(stages).reduce((inner, stage) => stage(inner, mechanisms) ?? inner, ofAdapter);
}
