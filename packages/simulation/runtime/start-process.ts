import type { Clock } from '@tradewind/chassis/clock.ts';
import { throwFirstError } from '@tradewind/chassis/disposal.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { signCallers, verifyCallers } from '@tradewind/chassis/http/caller-proof.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { registerProcess } from '@tradewind/core/retention/runtime/processes.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { FAILOVER_WAIT_MS } from '@tradewind/gateway/http/database-waits.ts';
import { ReplicaHints } from '@tradewind/gateway/http/replica-hints.ts';
import { startLimitsOf } from '@tradewind/gateway/http/starts.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { buildProcess, type OpenedService, type ProcessPorts } from '@tradewind/host/build-process.ts';
import { createDirectCalls } from '@tradewind/host/calls.ts';
import { LOG_POLL_MS } from '@tradewind/host/process-form.ts';
import { Replicas } from '@tradewind/host/replicas/replicas.ts';
import { evictAllBut } from '@tradewind/log/memory/log.ts';
import { Registry } from 'prom-client';
import { GATEWAY } from '../plan/targets.ts';
import { directHttp, faultyHttp, servicesHttp } from '../ports/http.ts';
import { storagePorts } from '../ports/storage.ts';
import { faultyTasks } from '../ports/tasks.ts';
import { plainTextTokens } from '../ports/tokens.ts';
import { scanMemory } from '../ports/work-scan.ts';
import { checkAtStart } from '../releases/check-at-start.ts';
import type { SharedStories } from '../story/shared-stories.ts';
import type { SimulatedProcess } from './process.ts';
import type { RunningService } from './replica.ts';
import type { Simulation } from './simulation.ts';
import { createTraceLogger, silentLogger } from './trace-logger.ts';

const SECRET = 'known to the services';
/** The calls of workers may take this long after a process was told to stop. */
const CALLS_WITHIN_MS = 10_000;

/** The services of one process by their names, with its gateway if it has one. Faults hit the port calls of each separately. */
type Members = ReadonlyMap<string, RunningService>;

/**
 * Builds and starts a process as it is shipped, on adapters in memory whose calls can be delayed or fail. It is a pod, or on one
 * database a process of `tradewind serve`.
 * @returns the handler of each member, and the function that stops the process in order
 */
export async function startProcess(simulation: Simulation, members: Members, replaceProcess: () => void) {
  const [{ process: first }] = [...members.values()] as [RunningService];
  const services = [...members.keys()].flatMap((name) => simulation.declarationOf(name, first.version) ?? []);
  const replicas = simulation.oneDatabase ? joinReplicas(simulation, first) : undefined;
  const calls = createDirectCalls();
  const cleanup = new AsyncDisposableStack();
  const built = await buildProcess({
    form: replicas ? { type: 'one-database', replicas } : { type: 'pod' },
    services,
    clock: first.clock,
    replaceProcess,
    cleanup,
    openAdapters: async (shared) => new Adapters(simulation, members, { ...shared, replicas, calls, cleanup }),
  });
  // The streams of hints end with their process, as its sockets would.
  first.atEnd(() => built.services.forEach(({ service }) => service.interruptWaits?.()));
  const handlers = new Map<string, Handler>();
  await built.start(silentLogger, ({ service, createHandler, runtime }) => {
    const handler = createHandler();
    handlers.set(service.name, withHealth(verifyCallers(handler, { secret: SECRET }, runtime), service));
    return calls.expose(service, withHealth(handler, service), runtime);
  });
  if (built.gateway) handlers.set(GATEWAY, withHealth(built.gateway.handler, built.gateway));
  cleanup.defer(built.stop);
  cleanup.defer(() => built.finishCalls(CALLS_WITHIN_MS));
  return { handlers, stop: () => cleanup.disposeAsync().catch(throwFirstError) };
}

/** Opens the session of a process on one database, and polls for the other processes until it ends. */
function joinReplicas({ sessions, activeFaults, system }: Simulation, process: SimulatedProcess): Replicas {
  const replicas = new Replicas(sessions.open(process), process.name, process.clock);
  replicas.startPolling(async () => {
    if (system.targets.databases.some((each) => activeFaults.isDown(each))) throw new Error('no answer');
    replicas.notePresent(sessions.present, { mayTakeOver: true });
  });
  return replicas;
}

interface Shared extends ProcessPorts {
  replicas: Replicas | undefined;
  calls: ReturnType<typeof createDirectCalls>;
  cleanup: AsyncDisposableStack;
}

/** The simulation's `ProcessAdapters`. */
class Adapters {
  readonly #simulation: Simulation;
  readonly #members: Members;
  readonly #shared: Shared;
  readonly #first: SimulatedProcess;
  /** On one database, the hints of the brokers go through the process. Kafka and RabbitMQ tell their clients themselves. */
  readonly #ofBrokers: ProcessPorts['wakeup'] | undefined;

  constructor(simulation: Simulation, members: Members, shared: Shared) {
    this.#simulation = simulation;
    this.#members = members;
    this.#shared = shared;
    [{ process: this.#first }] = [...members.values()] as [RunningService];
    this.#ofBrokers = shared.replicas && simulation.wakeups.connect(this.#first, shared.wakeup);
  }

  async openService(declared: DeclaredService, { clock }: ProcessPorts): Promise<OpenedService> {
    const [simulation, { name }, access] = [this.#simulation, declared, accessOf(declared)];
    const member = this.#members.get(name) as RunningService;
    const { process } = member;
    const runtime = this.#runtimeOf(name, process, clock);
    const { version } = process;
    if (version) await checkAtStart(simulation, declared, { version, logger: runtime.logger });
    const { tasks, connection } = faultyTasks(simulation, process, this.#ofBrokers);
    member.tasks = connection;
    const log = this.#ofBrokers && {
      clock: { ...process.databaseClock, scheduling: this.#shared.clock.scheduling },
      wakeup: this.#ofBrokers,
      pollMs: LOG_POLL_MS,
      holder: runtime.holder,
    };
    const ports = simulation.limits.watch(process, {
      ...storagePorts(simulation, process, { declared, runtime }, { wakeup: this.#shared.wakeup, log: log ?? {} }),
      tasks: access.tasks && tasks,
      http: access.calls.length > 0 ? this.#httpOf(process, runtime) : undefined,
      reportBug: (subject, error) =>
        simulation.breaches.push({ invariant: 'no-internal-error', subject, detail: errorMessage(error) }),
    });
    if (ports.store) this.#shared.cleanup.defer((await registerProcess(declared, ports.store, runtime, false)).close);
    return { declared, runtime, ports, settings: simulation.settingsOf(name, process.version) };
  }

  async openGateway({ clock, wakeup }: ProcessPorts) {
    const [simulation, { replicas }, process] = [this.#simulation, this.#shared, this.#members.get(GATEWAY)?.process];
    if (!process) return undefined;
    const [runtime, system] = [this.#runtimeOf(GATEWAY, process, clock), simulation.systemOf(process.version)];
    const replicasOf = (service: string) => simulation.replicasOf(service).map(({ name }) => name);
    const http = signCallers(faultyHttp(simulation, process), SECRET);
    const hints = replicas ? wakeup : new ReplicaHints({ http, replicasOf, clock: process.clock });
    const ports = { http: this.#httpOf(process, runtime), tokens: plainTextTokens(process), wakeup: hints };
    const starts = replicas && { starts: startLimitsOf(system.services) };
    return gateway(system.manifest, ports, runtime, { ...starts, databaseWaitMs: FAILOVER_WAIT_MS });
  }

  scansOf(services: OpenedService[]) {
    const declared = services.map((each) => each.declared);
    const isScanned = this.#shared.replicas !== undefined || declared.some(({ needs }) => needs.store);
    return isScanned ? [scanMemory(this.#simulation, this.#first, declared)] : [];
  }

  readonly observeCommits = () => ({
    sending: (steps: Parameters<SharedStories['note']>[0]) => {
      this.#simulation.stories?.note(steps);
      for (const { effects } of steps) this.#simulation.sagaCommands.note(effects);
    },
  });

  readonly evictAllBut = async (present: string[]) => {
    if (this.#ofBrokers) evictAllBut(this.#simulation.durable.log, present, this.#ofBrokers);
  };

  /** The timers stay those of the member, so that an error in one is reported under its name. */
  #runtimeOf(name: string, { clock, random, version }: SimulatedProcess, { scheduling }: Clock): ServiceRuntime {
    const logger = createTraceLogger(this.#simulation.trace, name, version);
    return {
      clock: { ...clock, scheduling },
      random,
      logger,
      metrics: new Registry(),
      holder: this.#shared.replicas?.holder,
    };
  }

  #httpOf(process: SimulatedProcess, runtime: ServiceRuntime) {
    const { replicas, calls } = this.#shared;
    return replicas
      ? directHttp(this.#simulation, calls.openClient(runtime))
      : signCallers(servicesHttp(this.#simulation, process), SECRET);
  }
}
