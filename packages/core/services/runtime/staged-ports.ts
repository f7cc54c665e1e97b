import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Task, Tasks } from '@tradewind/tasks/port.ts';
import { FailureRecorder } from '../../commands/dead-letters/failures.ts';
import { hasOwnQueue } from '../../commands/queues.ts';
import { ServiceBacklogs } from '../../commands/runtime/backlog/backlogs.ts';
import { logKeptCommand } from '../../commands/runtime/backlog/kept-commands.ts';
import type { CreatedPart } from '../../parts/part.ts';
import { SharedProcess } from '../../parts/runtime/shared-process.ts';
import { createPersonalData, type Sealing } from '../../privacy/personal-data.ts';
import { withHistory } from '../../retention/runtime/history-client.ts';
import { TenantGate } from '../../tenants/runtime/gate.ts';
import { gateHistory, gateLot, gateStore, hideDeletedReads } from '../../tenants/runtime/gated-ports.ts';
import { InMemoryHandOver } from '../../workers/runtime/hand-over/in-memory.ts';
import { takesOwnSteps } from '../access.ts';
import type { DeclaredService } from '../service.ts';
import { createPausable } from './pausable-service.ts';
import type { ServicePorts, SettingValues } from './service-ports.ts';
import {
  APPEND,
  CHECK_EVENTS,
  DELIVER_COMMAND,
  DELIVER_EVENTS,
  PUBLISH,
  towardsAdapter,
  towardsPart,
  type Mechanisms,
} from './stages.ts';

export type StagedPorts = ReturnType<typeof stagePorts>;

/** Creates the mechanisms that a service needs, and puts the stages of stages.ts between its parts and its adapters. */
export function stagePorts(
  declared: DeclaredService,
  adapters: ServicePorts,
  runtime: ServiceRuntime,
  settings: SettingValues,
) {
  const { checks, checked } = checkAdapters(declared, adapters, runtime, settings);
  const unsealed: Mechanisms = { ...checks, ...createCommandMechanisms(declared, checked, checks) };
  const sealing = createSealing(declared, checked, unsealed, settings);
  const mechanisms = { ...unsealed, sealing, lag: declared.needs.groups.length > 0 ? checked.log?.lag : undefined };
  const { log, expiries } = withHistory(declared, checked, runtime.clock);
  const appending = checked.store && toHookedStore(checked.store, mechanisms);
  return {
    gate: checks.gate,
    pausable: checks.pausable,
    backlogs: unsealed.backlogs,
    sealing,
    /** The relay, pruning and the feed move what is stored as it is. */
    ofRuntime: checked,
    ofParts: {
      ...checked,
      store: appending?.store,
      log: log && adapters.log && toPartsLog(log, adapters.log, mechanisms),
      tasks: checked.tasks && toPartsTasks(checked.tasks, mechanisms),
      lot: toPartsLot(checked, mechanisms),
      expiries,
      sharedProcess: adapters.sharedProcess ?? new SharedProcess(),
    },
    /** The parts get their ports before their hooks exist, so those are added afterwards. */
    addHooksOf(parts: CreatedPart[]): void {
      appending?.addHooks(parts.filter((part) => part.aroundAppend));
      sealing?.sagaFinders.push(...parts.flatMap((part) => part.findOpenSaga ?? []));
    },
  };
}

/** A service pauses when its database was restored. That check must not take a deleted tenant's events for lost ones. */
function checkAdapters(
  declared: DeclaredService,
  given: ServicePorts,
  runtime: ServiceRuntime,
  settings: SettingValues,
) {
  const { closures, keys, store, tasks } = given;
  const gate = declared.tenants && closures && new TenantGate(declared.tenants, { closures, keys }, runtime);
  const log = given.log && gate ? hideDeletedReads(given.log, gate) : given.log;
  const pausable = createPausable(declared, { ...given, log }, runtime, settings['ON_LOG_MISMATCH'] === 'serve');
  const checks: Mechanisms = { runtime, gate, pausable, isRestorable: given.restorable };
  const checkedLog = log && { ...log, subscribe: towardsPart(CHECK_EVENTS, log.subscribe, checks) };
  const checked: ServicePorts = { ...given, log: checkedLog, ...pausable?.guard({ store, tasks, log: checkedLog }) };
  return { checks, checked };
}

function createCommandMechanisms(declared: DeclaredService, ports: ServicePorts, { runtime, gate }: Mechanisms) {
  const { store, tasks, isCanary = false, continuity, sharesDatabaseWithLog, sharedCommits } = ports;
  if (!store || !tasks) return {};
  const { contract, needs } = declared;
  // On one database, a restore brings the message back with the loss of its row.
  const canLoseRows = continuity !== undefined && !sharesDatabaseWithLog;
  const onKept = canLoseRows ? (task: Task) => logKeptCommand({ contract, runtime, store }, task) : undefined;
  const handsOverInMemory = sharedCommits?.scope === 'service' && takesOwnSteps(declared);
  const queues = needs.handles.filter(hasOwnQueue).map(({ queue }) => queue);
  return {
    handOver: handsOverInMemory ? new InMemoryHandOver(store, runtime) : undefined,
    backlogs: new ServiceBacklogs({ store, tasks, runtime, isCanary, onKept }),
    failures: queues.length > 0 ? new FailureRecorder({ store, queues, runtime, gate, isCanary }) : undefined,
  };
}

/** The sealing writes its own journal, whose appends pass all other stages. */
function createSealing(
  { contract, personal: messages }: DeclaredService,
  { store, keys }: ServicePorts,
  unsealed: Mechanisms,
  settings: SettingValues,
): Sealing | undefined {
  if (!messages) return undefined;
  const ports = { store: store && toPartsStore(store, unsealed), keys };
  return createPersonalData({ contract, messages, ports, runtime: unsealed.runtime, settings });
}

function toPartsStore(store: EventStore, mechanisms: Mechanisms): EventStore {
  const { gate, sealing } = mechanisms;
  return {
    ...store,
    ...(gate && gateStore(store, gate)),
    ...sealing?.store?.others,
    append: towardsAdapter(APPEND, store.append, mechanisms),
  };
}

function toHookedStore(checked: EventStore, mechanisms: Mechanisms) {
  const staged = toPartsStore(checked, mechanisms);
  let { append } = staged;
  const store: EventStore = { ...staged, append: (writes, effects) => append(writes, effects) };
  const addHooks = (hooks: CreatedPart[]) => {
    append = towardsAdapter(APPEND, checked.append, { ...mechanisms, hooks });
  };
  return { store, addHooks };
}

function toPartsLog(checked: Log, adapter: Log, mechanisms: Mechanisms): Log {
  const { gate, sealing } = mechanisms;
  const gated = gate ? gateHistory(checked, gate) : checked;
  return {
    ...gated,
    ...sealing?.brokers.sealLog(gated),
    subscribe: towardsPart(DELIVER_EVENTS, adapter.subscribe, mechanisms),
  };
}

function toPartsTasks(tasks: Tasks, mechanisms: Mechanisms): Tasks {
  const { backlogs, handOver = tasks } = mechanisms;
  return {
    ...tasks,
    publish: towardsAdapter(PUBLISH, tasks.publish, mechanisms),
    consume: towardsPart(DELIVER_COMMAND, tasks.consume, mechanisms),
    delayOf: (queue) => (backlogs?.of(queue)?.isOpen === false ? Infinity : (handOver.delayOf?.(queue) ?? Infinity)),
  };
}

function toPartsLot({ lot }: ServicePorts, { gate, sealing }: Mechanisms): ServicePorts['lot'] {
  const gated = lot && gate ? gateLot(lot, gate) : lot;
  return gated && sealing ? sealing.brokers.sealLot(gated) : gated;
}
