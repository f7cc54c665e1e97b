import type { Clock } from '@tradewind/chassis/clock.ts';
import { errorStack } from '@tradewind/chassis/error-message.ts';
import type { RouteMatch } from '@tradewind/chassis/http/router.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { DeliverWebhook } from '@tradewind/core/parts/part.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Manifest, PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Task } from '@tradewind/tasks/port.ts';
import type { Breach } from '../checks/breach.ts';
import { LimitWatch } from '../checks/limits.ts';
import { OwnerWatch } from '../checks/owners.ts';
import { SagaCommandRecord } from '../checks/saga-commands.ts';
import { TimeoutWatch } from '../checks/timeouts.ts';
import { ActiveFaults } from '../faults/active-faults.ts';
import type { Fault } from '../plan/faults.ts';
import type { Plan, Version } from '../plan/plan.ts';
import { GATEWAY, type FaultTargets } from '../plan/targets.ts';
import { RestoreRecord } from '../restores/restore-record.ts';
import { SharedStories } from '../story/shared-stories.ts';
import { CurrentCall } from '../system/current-call.ts';
import { createClock } from '../time/process-clock.ts';
import { Scheduler } from '../time/scheduler.ts';
import type { DriverOptions, DriverRun } from './driver-run.ts';
import { SIMULATION_EPOCH_MS, type SimulatedProcess } from './process.ts';
import { Replica } from './replica.ts';
import { SimulatedSchedules } from './schedules.ts';
import { SimulatedSessions } from './sessions.ts';
import { StoreNotices } from './store-notices.ts';
import { createTraceLogger } from './trace-logger.ts';
import { Trace } from './trace.ts';
import { SimulatedWakeups } from './wakeups.ts';

/** A system together with the data that the simulation derives from it once, for all seeds. */
export interface PreparedSystem extends System {
  manifest: Manifest;
  /** Finds a public route as the gateway does. */
  findRoute(method: string, path: string): RouteMatch<PublicRoute>;
  targets: FaultTargets;
  driver: DriverOptions;
  /** The settings of each service: the defaults, overridden by the driver's values. */
  settings: ReadonlyMap<string, SettingValues>;
  /** During a release: both versions. The system itself is the one that the run ends with. */
  versions?: Record<Version, PreparedSystem>;
}

/** One run's whole state, except for the memory of its processes. */
export class Simulation {
  readonly plan: Plan;
  /** The seed from which the random streams of latencies and ids are derived. */
  readonly seed: number | string;
  readonly beginsAt: number;
  readonly scheduler = new Scheduler();
  readonly system: PreparedSystem;
  /** The in-memory databases and brokers, which survive crashes of processes. */
  readonly durable = new SystemMemory();
  readonly activeFaults: ActiveFaults;
  /** The operations that each fault hit, of the faults that wait for port calls. */
  readonly hits = new Map<Fault, Set<string>>();
  readonly restores = new RestoreRecord();
  readonly schedules = new SimulatedSchedules();
  readonly wakeups = new SimulatedWakeups(this.scheduler);
  readonly trace: Trace;
  /** The breaches that were seen during the run, including those without consequences. */
  readonly breaches: Breach[] = [];
  /** With retention: the commands that have reached a queue, which come again once they have expired. */
  readonly sentCommands: Task[] = [];
  readonly currentCall = new CurrentCall();
  readonly limits = new LimitWatch(this);
  readonly sagaCommands = new SagaCommandRecord();
  readonly owners = new OwnerWatch(this);
  readonly timeouts = new TimeoutWatch(this);
  readonly logger: Logger;
  readonly replicas: Replica[];
  /** Whether the replicas with one index are one process of `tradewind serve`. Otherwise each is a pod. */
  readonly oneDatabase: boolean;
  readonly storeNotices = new StoreNotices(this.wakeups);
  /** Set if the run is traced. */
  readonly stories: SharedStories | undefined;
  /** The methods of user-defined ports that are not `async`, and were seen to return a promise. */
  readonly promising = new Set<string>();
  /** The versions that have read each topic with each consumer group during a release, by `GROUP TOPIC`. */
  readonly readers = new Map<string, Set<Version>>();
  /** During a release: what each service's store remembers of the declarations that have started on it. */
  readonly startHistories = new Map<string, unknown>();
  /** Wraps each service's store, beneath the faults. */
  aroundStore: <Store extends EventStore>(store: Store, service: string) => Store = (store) => store;
  /** Wraps each process's log, above the faults. */
  aroundLog: (log: Log) => Log = (log) => log;
  /** The driver's run. It is set before the first process starts. */
  driven: DriverRun | undefined;
  /** Sends the webhooks of simulated ports. It is set before the first process starts. */
  providers: { deliverAs(port: string): DeliverWebhook } | undefined;
  /** The simulation's true clock, without any machine's skew. */
  readonly clock = createClock({
    now: () => this.beginsAt + Math.floor(this.scheduler.now / 1_000),
    later: (us, task) => this.scheduler.after(us, task),
  });
  /** The clock of the databases, which a fault can step. */
  readonly databaseClock: Clock = { ...this.clock, now: () => this.clock.now() + this.activeFaults.databaseSkewMs };
  readonly sessions = new SimulatedSessions(this.wakeups, this.clock);

  constructor(plan: Plan, system: PreparedSystem, traced: boolean) {
    this.plan = plan;
    this.seed = plan.timing === undefined ? plan.seed : `${plan.seed}.${plan.timing}`;
    this.system = system;
    this.beginsAt = system.driver.beginsAt ?? SIMULATION_EPOCH_MS;
    this.activeFaults = new ActiveFaults(system.services);
    this.trace = new Trace(() => this.scheduler.now, traced);
    this.logger = createTraceLogger(this.trace);
    this.replicas = Object.entries(plan.replicas)
      .flatMap(([service, length]) => Array.from({ length }, (_, index) => ({ service, index })))
      .map((id, index) => new Replica(id, index, plan.release && 'old'));
    this.oneDatabase = plan.oneDatabase === true && !plan.release;
    this.stories = traced ? new SharedStories() : undefined;
  }

  /** The clock of the log and the queues. */
  get brokerClock(): Clock {
    return this.oneDatabase ? this.databaseClock : this.clock;
  }

  reportUncaught({ name, machine, version }: SimulatedProcess, error: unknown): void {
    this.trace.tell(() => ({ kind: 'error', who: machine.name.replace(/-\d+$/, ''), version, error }));
    this.breaches.push({
      invariant: 'no-uncaught-error',
      subject: name,
      detail: errorStack(error),
    });
  }

  /** Returns a service's settings. The plan's step timeout applies unless the driver sets one. */
  settingsOf(service: string, version?: Version): SettingValues {
    const { settings, driver } = this.systemOf(version);
    const drawn = driver.settings?.['STEP_TIMEOUT_MS'] === undefined && { STEP_TIMEOUT_MS: this.plan.stepTimeoutMs };
    return { ...settings.get(service), ...drawn };
  }

  /** Returns a service's declaration, or undefined for the gateway. */
  declarationOf(service: string, version?: Version): DeclaredService | undefined {
    return this.systemOf(version).services.find(({ name }) => name === service);
  }

  systemOf(version: Version | undefined): PreparedSystem {
    return (version && this.system.versions?.[version]) ?? this.system;
  }

  /** Whether a replica is meant to run. During a release, only one version may have its service. */
  isDeployed({ id: { service }, version }: Replica): boolean {
    return service === GATEWAY || this.declarationOf(service, version) !== undefined;
  }

  /** Lists the replicas that are meant to run, and do not serve. */
  get replicasDown(): Replica[] {
    return this.replicas.filter((replica) => !replica.running?.handler && this.isDeployed(replica));
  }

  /** Lists the replicas that run in the same process as this one, itself included. */
  togetherWith(machine: SimulatedProcess['machine']): Replica[] {
    const own = this.replicas.find((replica) => replica === machine);
    return this.replicas.filter((each) => each === own || (this.oneDatabase && each.id.index === own?.id.index));
  }

  replicasOf(service: string): Replica[] {
    return this.replicas.filter(({ id }) => id.service === service);
  }
}
