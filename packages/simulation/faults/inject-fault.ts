import { queueChannel } from '@tradewind/tasks/topology.ts';
import { encodeTask } from '@tradewind/tasks/message.ts';
import {
  isDisaster,
  isProviderFault,
  type Disaster,
  type Fault,
  type ReplicaId,
  type PoisonRecordFault,
  type ProviderFault,
} from '../plan/faults.ts';
import type { Clients } from '../client/clients.ts';
import type { Operators } from '../client/operators.ts';
import type { Dependency } from '../plan/targets.ts';
import { injectDisaster } from '../restores/disasters.ts';
import { faultSource } from '../runtime/trace.ts';
import type { Absence } from './absence.ts';
import type { ArmedFault } from './active-faults.ts';
import { cancelNextSaga } from './cancellation.ts';
import { atDeadline } from './deadlines.ts';
import { describeFault, describeOperation, type ToldFault } from './describe-fault.ts';
import { injectProviderFault } from './inject-provider-fault.ts';
import { injectDatabaseClockJump, injectTopicLag } from './inject-time-fault.ts';
import { expireGroupLeases, presumeDead } from './presumed-dead.ts';
import type { Replica } from '../runtime/replica.ts';
import type { Supervisor } from '../runtime/supervisor.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** The parts of a simulation that injected faults act on. */
export interface FaultContext {
  simulation: Simulation;
  supervisor: Supervisor;
  operators: Operators;
  clients: Clients;
  absence: Absence;
}

/** Injects a fault now. A fault with a duration heals by itself. */
export function injectFault(fault: Fault, means: FaultContext): void {
  const { simulation } = means;
  if (fault.afterDeadlineMs !== undefined && 'replica' in fault)
    atDeadline(simulation, fault.replica.service, fault.afterDeadlineMs, () => injectNow(fault, means));
  else injectNow(fault, means);
}

function injectNow(fault: Fault, means: FaultContext): void {
  const { simulation } = means;
  simulation.trace.note(
    faultSource,
    JSON.stringify(fault, (name, value: unknown) => (name === 'at' ? undefined : value)),
  );
  if (isDisaster(fault)) return injectDisaster(fault, means);
  if (isProviderFault(fault)) return injectProviderFault(fault, simulation);
  if (!('calls' in fault) && fault.kind !== 'lost-answers' && fault.kind !== 'poison-record') tell(simulation, fault);
  if ('calls' in fault) armAtPortCall(fault, findReplica(simulation, fault.replica), means);
  else if ('replica' in fault) injectProcessFault(fault, findReplica(simulation, fault.replica), means);
  else injectDependencyFault(fault, means);
}

/**
 * Adds a fault to the failure report.
 * @param operation the port call that the fault hit, if it waited for one.
 */
function tell(simulation: Simulation, fault: ToldFault, operation?: string): void {
  if (operation !== undefined) noteHit(simulation, fault, operation);
  simulation.trace.tell(() => ({ kind: 'fault', ...describeFault(fault, operation && describeOperation(operation)) }));
}

function noteHit({ hits }: Simulation, fault: Fault, operation: string): void {
  hits.set(fault, (hits.get(fault) ?? new Set<string>()).add(operation));
}

function findReplica({ replicas }: Simulation, { service, index }: ReplicaId): Replica {
  const found = replicas.find(({ id }) => id.service === service && id.index === index);
  if (!found) throw new Error(`there is no ${service}-${index}`);
  return found;
}

type PortCallFault = Extract<Fault, { calls: number }>;

function armAtPortCall(fault: PortCallFault, replica: Replica, { simulation, supervisor }: FaultContext): void {
  const { activeFaults } = simulation;
  const { calls, kind } = fault;
  activeFaults.arm(replica.name, {
    calls,
    operation: fault.operation,
    effect: effectOf(fault),
    inject: ({ name }) => {
      activeFaults.countInjected(kind);
      tell(simulation, fault, name);
      if (kind === 'crash') return supervisor.crash(replica, fault);
      const resume = pause(replica, simulation);
      const settle = kind === 'freeze' ? activeFaults.linger() : undefined;
      if (kind === 'presumed-dead') presumeDead(replica, simulation);
      healAfter(simulation, fault.ms, `${kind} at ${replica.name}`, () => {
        settle?.();
        resume();
      });
    },
  });
}

const FREEZE_EFFECTS = { before: 'stalls-before', during: 'stalls', after: 'stalls-after' } as const;

function effectOf(fault: PortCallFault): ArmedFault['effect'] {
  if (fault.kind === 'crash') return fault.after ? 'crash-after' : 'crash-before';
  return fault.kind === 'freeze' ? FREEZE_EFFECTS[fault.moment] : 'stalls';
}

/** Pauses the process that a replica is in. @returns the function that ends the pause */
function pause(replica: Replica, simulation: Simulation): () => void {
  const paused = simulation.togetherWith(replica).flatMap(({ running }) => running?.process ?? []);
  for (const each of paused) each.pause();
  return () => paused.forEach((each) => each.resume());
}

type ProcessFault = Exclude<Extract<Fault, { replica: ReplicaId }>, PortCallFault>;

function injectProcessFault(fault: ProcessFault, replica: Replica, { simulation, supervisor }: FaultContext): void {
  const { activeFaults } = simulation;
  const lasts = (ms: number, undo: () => void): void => {
    activeFaults.countInjected(fault.kind);
    healAfter(simulation, ms, `${fault.kind} at ${replica.name}`, undo);
  };
  const skew = (ms: number) => simulation.togetherWith(replica).forEach((each) => (each.skewMs += ms));
  const { running } = replica;
  switch (fault.kind) {
    case 'restart':
      if (running) activeFaults.countInjected(fault.kind);
      return supervisor.restart(replica, fault.downMs);
    case 'pause':
      return running && lasts(fault.ms, pause(replica, simulation));
    case 'slow':
      replica.slowness += fault.factor;
      return lasts(fault.ms, () => {
        replica.slowness -= fault.factor;
      });
    case 'clock-jump':
      skew(fault.byMs);
      return lasts(fault.ms, () => skew(-fault.byMs));
    case 'network-cut':
      replica.networkCuts += 1;
      return lasts(fault.ms, () => {
        replica.networkCuts -= 1;
      });
    case 'redelivery':
      redeliverInFlight(replica, simulation, MAX_POLLS);
  }
}

const POLL_INTERVAL_US = 1_000;
const MAX_POLLS = 2_000;

/**
 * Forces a redelivery once the replica is handling a task. At the planned time it rarely is, and nothing would be
 * redelivered.
 */
function redeliverInFlight(replica: Replica, simulation: Simulation, polls: number): void {
  const tasks = replica.running?.tasks;
  if (tasks?.busy()) {
    simulation.activeFaults.countInjected('redelivery');
    simulation.trace.note(faultSource, `redelivery of the tasks of ${replica.name}`);
    tasks.expireSession();
  } else if (polls > 0)
    simulation.scheduler.after(POLL_INTERVAL_US, () => redeliverInFlight(replica, simulation, polls - 1));
}

type DependencyFault = Exclude<Fault, ProcessFault | PortCallFault | ProviderFault | Disaster>;

function injectDependencyFault(fault: DependencyFault, means: FaultContext): void {
  const { activeFaults, scheduler } = means.simulation;
  switch (fault.kind) {
    case 'outage':
      return injectOutage([fault.target], fault.ms, means.simulation, fault.kind);
    case 'postgres-down':
      return injectOutage(means.simulation.system.targets.databases, fault.ms, means.simulation, fault.kind);
    case 'lost-answers':
      return void scheduler.after(
        fault.ms * 1_000,
        activeFaults.loseAnswers(fault.target, {
          ...fault,
          onLost: ({ name }) => noteHit(means.simulation, fault, name),
        }),
      );
    case 'duplicates':
    case 'reordering':
    case 'partial-publish':
      return activeFaults.armPublishFault(fault.kind, fault.lane, fault.times);
    case 'topic-lag':
      return injectTopicLag(fault, means.simulation);
    case 'database-clock-jump':
      return injectDatabaseClockJump(fault, means.simulation);
    case 'poison-record':
      return injectPoisonRecord(fault, means);
    default:
      injectInstantFault(fault, means);
  }
}

/** About the time from reading the first poison record to parking it. */
const PARKING_DELAY_US = 15_000;
/** A process commits the offsets of all its partitions at one moment. They have taken effect after this time. */
const COMMITS_TAKE_US = 5_000;

/** Injects a poison record. A simulated person redrives it too early, and again after the upgrade that fixes it. */
function injectPoisonRecord(
  fault: Extract<Fault, PoisonRecordFault>,
  { simulation, supervisor, operators }: FaultContext,
): void {
  const { kind, group, ms, crash } = fault;
  const { activeFaults, scheduler, system } = simulation;
  const { groups, rebuildable } = system.targets;
  const service = groups.find(({ name }) => name === group)?.service ?? group;
  const end = activeFaults.poisonRecords.begin(service, fault, (machine, hit) => {
    activeFaults.countInjected(kind);
    tell(simulation, { ...fault, ...hit });
    const replica = simulation.replicas.find(({ name }) => name === machine);
    if (crash === undefined || !replica) {
      scheduler.after(PARKING_DELAY_US, () => expireGroupLeases(group, simulation));
      const own = rebuildable.filter((each) => each.service === service);
      const parkedFor = own.find(({ path }) => group.startsWith(`${service}.view.${path.split('.').at(-1)}.`));
      const view = parkedFor ?? own[0] ?? rebuildable[0];
      return void (view && scheduler.after(2 * PARKING_DELAY_US, () => operators.rebuild(view.path)));
    }
    const inject = () => supervisor.crash(replica, { silent: false, downMs: 300 });
    if (!crash.operation) return activeFaults.arm(machine, { ...crash, effect: 'crash-after', inject });
    const injectSoon = () => void scheduler.after(COMMITS_TAKE_US, inject);
    activeFaults.poisonRecords.afterBatch(() =>
      activeFaults.arm(machine, { ...crash, effect: 'stalls', inject: injectSoon }),
    );
  });
  scheduler.after(ms * 500, () => operators.redrive(group));
  healAfter(simulation, ms, `${kind} ${fault.of} of ${group}`, () => {
    end();
    operators.redrive(group);
  });
}

/** Injects a fault that does not heal by itself. */
function injectInstantFault(
  fault: Extract<
    DependencyFault,
    { kind: 'relay-moved' | 'leases-lost' | 'rebuild' | 'poison' | 'away' | 'slow-server' | 'cancellation' }
  >,
  { simulation, operators, absence }: FaultContext,
): void {
  if (fault.kind === 'cancellation') return cancelNextSaga(simulation, operators);
  if (fault.kind === 'relay-moved') return moveRelayLease(fault, simulation);
  simulation.activeFaults.countInjected(fault.kind);
  switch (fault.kind) {
    case 'leases-lost':
      return expireGroupLeases(fault.group, simulation);
    case 'rebuild':
      return operators.rebuild(fault.path, fault.how);
    case 'away':
      return absence.begin(fault);
    case 'slow-server':
      return simulation.activeFaults.slowServer.begin(fault, simulation.scheduler.now);
    case 'poison':
      enqueuePoisonTask(fault.queue, simulation);
  }
}

function moveRelayLease(
  { kind, store, lane }: Extract<Fault, { kind: 'relay-moved' }>,
  { durable, databaseClock, activeFaults }: Simulation,
): void {
  const { leases } = durable.of(store).store;
  const lease = leases.get(lane);
  if (!lease) return;
  activeFaults.countInjected(kind);
  leases.set(lane, { holder: 'another', epoch: lease.epoch + 1, expiresAt: databaseClock.now() });
}

function enqueuePoisonTask(queue: string, { activeFaults, durable, wakeups, clock }: Simulation): void {
  const id = `poison-${activeFaults.poisonTaskIds.size + 1}`;
  activeFaults.poisonTaskIds.add(id);
  durable.tasks.enqueue(
    queue,
    encodeTask({
      exchange: '',
      routingKey: queue,
      envelope: {
        specversion: '1.0',
        id,
        source: '/elsewhere',
        type: 'elsewhere.nobody.knows.v1',
        subject: id,
        time: new Date(clock.now()).toISOString(),
        datacontenttype: 'application/json',
        partitionkey: id,
        correlationid: id,
        causationid: id,
        data: {},
      },
    }),
  );
  wakeups.wake(queueChannel(queue));
}

function injectOutage(
  targets: Dependency[],
  ms: number,
  simulation: Simulation,
  kind: 'outage' | 'postgres-down',
): void {
  const { activeFaults, durable } = simulation;
  activeFaults.countInjected(kind);
  for (const target of targets) activeFaults.takeDown(target);
  if (targets.includes('tasks'))
    for (const session of [...durable.tasks.sessions.keys()]) durable.tasks.endSession(session);
  healAfter(simulation, ms, `${kind} of ${targets.join(' ')}`, () => {
    for (const target of targets) activeFaults.heal(target);
  });
}

/** Heals a fault after `ms`, and writes that to the trace. */
function healAfter({ scheduler, trace }: Simulation, ms: number, what: string, undo: () => void): void {
  scheduler.after(ms * 1_000, () => {
    trace.note(faultSource, `over: ${what}`);
    undo();
  });
}
