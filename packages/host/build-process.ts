import type { Clock } from '@tradewind/chassis/clock.ts';
import type { TellReplicas } from '@tradewind/chassis/hints/outlet.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import type { Handler, RawRequest } from '@tradewind/chassis/http/raw.ts';
import { startAll, type LifecycleComponent } from '@tradewind/chassis/lifecycle.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { WorkScan } from '@tradewind/chassis/scheduler/work-scan.ts';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { throwFirstError } from '@tradewind/chassis/disposal.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import { SharedCommits, type CommitObserver } from '@tradewind/core/commands/runtime/shared-commits/shared-commits.ts';
import { SagaDirectory } from '@tradewind/core/parts/runtime/saga-directory.ts';
import { SharedProcess, type ReplaceProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import { canShareCommits } from '@tradewind/core/services/access.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import type { ServicePorts, SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { joinRefusals } from '@tradewind/messages/refusals.ts';
import { asCanary } from './canary.ts';
import { openHints, scheduleOf, type ProcessForm } from './process-form.ts';

/** What the adapters of a process, or of one of its services, are opened with. */
export interface ProcessPorts {
  /** Its background jobs reach the scheduler through this clock. */
  clock: Clock;
  /** Each hint also ends a rest of the process. */
  wakeup: Wakeup;
}

/** A service with its adapters, before it is created. */
export interface OpenedService {
  declared: DeclaredService;
  runtime: ServiceRuntime;
  settings: SettingValues;
  ports: Omit<ServicePorts, 'wakeup'>;
}

export type BuiltService<Opened extends OpenedService = OpenedService> = Opened & {
  service: Service;
  /** Creates the handler of the service's routes. */
  createHandler(): Handler;
};

type Gateway = Service & { handler: Handler };

/** All that differs between PostgreSQL, the brokers and the simulation. */
export interface ProcessAdapters<Opened extends OpenedService, Door extends Gateway | undefined> {
  openService(declared: DeclaredService, ports: ProcessPorts): Promise<Opened>;
  /** Creates the gateway, if the process has one. */
  openGateway(ports: ProcessPorts): Promise<Door>;
  /** Creates the scans that find the work of these services and of the brokers. Without any, nothing rests. */
  scansOf(services: Opened[]): WorkScan[];
  /**
   * Returns what is told of the commits that steps share; undefined if they are to share none.
   * @param service is undefined on one database, where the steps of all services share commits
   */
  observeCommits(service: Opened | undefined): CommitObserver | undefined;
  /** In a pod: the way to the other replicas of its service. */
  tellReplicas?: TellReplicas;
  /** On one database: removes the members of all processes but these from their consumer groups. */
  evictAllBut?(present: string[]): Promise<void>;
}

interface ProcessPlan<Adapters> {
  form: ProcessForm;
  services: readonly DeclaredService[];
  clock: Clock;
  /** Opens what all services share, such as the brokers. The caller closes whatever its adapters open. */
  openAdapters(ports: ProcessPorts): Promise<Adapters>;
  /** Is called once if a call of a worker hangs. */
  replaceProcess: ReplaceProcess | undefined;
  /** Gets what the process itself must close, whether or not it has started. */
  cleanup: AsyncDisposableStack;
}

/**
 * Builds a process from adapters: for `start`, `serve`, `embed`, a pod and the simulation. It gives the services their scheduler,
 * their hints and their shared commits, and starts nothing until `start` is called.
 */
export async function buildProcess<Opened extends OpenedService, Door extends Gateway | undefined, More>(
  plan: ProcessPlan<ProcessAdapters<Opened, Door> & More>,
) {
  const { form, cleanup } = plan;
  const { scheduler, hinted } = scheduleOf(form, plan.clock);
  const replicas = form.type === 'one-database' ? form.replicas : undefined;
  const wake = () => (replicas ? replicas.wake() : scheduler.wakeProcess());
  const untilPeersAreAwake = await replicas?.announceStart();

  const local = localWakeup();
  const wakeup: Wakeup = { listen: local.listen, wake: (channel) => (wake(), local.wake(channel)) };
  const adapters = await plan.openAdapters({ clock: scheduler.clock, wakeup });
  const { hints, expose = (service) => service, close } = openHints(form, wakeup, plan.clock, adapters.tellReplicas);
  if (close) cleanup.defer(close);

  const opening = plan.services.map((each) =>
    adapters.openService(each, { clock: scheduler.clockOf(each.name), wakeup: hints }),
  );
  // Every opening must end before a failure is thrown. Otherwise a service could open after the cleanup has run.
  refuseTogether(await Promise.allSettled(opening));
  const portsOf = sharePorts(plan, adapters, { clock: plan.clock, wakeup: hints });
  const services = (await Promise.all(opening)).map((opened): BuiltService<Opened> => {
    const { declared, runtime, settings } = opened;
    const service = expose(createService(declared, portsOf(opened), runtime, settings));
    const wakeService = () => (
      scheduler.wakeJob({ kind: 'service', name: declared.name }),
      replicas?.wake(declared.name)
    );
    return {
      ...opened,
      service,
      createHandler: () => afterWrites(createServiceHandler(service, runtime), wakeService),
    };
  });
  const door = await adapters.openGateway({ clock: scheduler.clock, wakeup: hints });
  const gateway: Door = door && { ...door, handler: beforeWrites(door.handler, wake) };
  let running: AsyncDisposableStack | undefined;

  return {
    adapters,
    services,
    gateway,
    hints,
    /** Ends a rest, for work that no hint announces. */
    wake,
    /**
     * @param logger is told of each start and stop. It is silent in a pod and in the simulation, whose services log for themselves.
     * @param componentOf returns what starts and stops a service, such as the service with a port of its own
     */
    async start(logger: Logger, componentOf: (built: BuiltService<Opened>) => LifecycleComponent): Promise<void> {
      const components = services.map(componentOf);
      await untilPeersAreAwake?.();
      // After a restart of the database, this process and the dead ones still hold partitions that they could not release.
      if (replicas) await adapters.evictAllBut?.(replicas.peers);
      const started = await startAll([components, door ? [door] : []], logger);
      running = new AsyncDisposableStack();
      running.defer(started.stop);
      running.defer(() => door?.interruptWaits?.());
      const scans = adapters.scansOf(services);
      if (scans.length > 0) {
        running.defer(scheduler.watch(scans, { hinted, onWork: wake }).stop);
        running.defer(wake);
      }
      if (!replicas) return;
      const evict = () => adapters.evictAllBut?.([replicas.holder, ...replicas.peers]);
      running.defer(replicas.serve((holder) => Promise.all([evict(), ...releaseRelays(holder, services)])));
    },
    /** See `Service.finishCalls`. */
    async finishCalls(withinMs: number): Promise<void> {
      await Promise.all(services.flatMap(({ service }) => service.finishCalls?.(withinMs) ?? []));
    },
    async stop(): Promise<void> {
      await running?.disposeAsync().catch(throwFirstError);
    },
  };
}

/** Returns the function that adds to a service's adapters what the process gives it. */
function sharePorts<Opened extends OpenedService>(
  { form, replaceProcess }: Pick<ProcessPlan<unknown>, 'form' | 'replaceProcess'>,
  { observeCommits }: Pick<ProcessAdapters<Opened, undefined>, 'observeCommits'>,
  { clock, wakeup }: ProcessPorts,
): (opened: Opened) => ServicePorts {
  const share = (opened?: Opened) => {
    const observer = opened && !canShareCommits(opened.declared) ? undefined : observeCommits(opened);
    return observer && new SharedCommits(clock, observer, opened ? 'service' : 'system');
  };
  const sharedProcess = new SharedProcess({ isDebugged: form.type === 'embedded' && form.isDebugged, replaceProcess });
  if (form.type === 'pod')
    // A canary leaves its failures to other replicas, so no command is handed over to it.
    return (opened) =>
      form.isCanary
        ? asCanary({ ...opened.ports, wakeup, sharedProcess }, clock)
        : { ...opened.ports, wakeup, sharedProcess, sharedCommits: share(opened) };
  const ofAll = { wakeup, sagaDirectory: new SagaDirectory(), sharedProcess };
  if (form.type === 'embedded')
    return (opened) => ({ ...opened.ports, ...ofAll, sharedCommits: share(opened), rebuildsChanged: true });
  // A commit reaches the queues and the other services only if they are in its database.
  const sharedCommits = share();
  return ({ ports }) => ({ ...ports, ...ofAll, sharedCommits });
}

/** Frees the relays of a process whose session has ended. */
function releaseRelays(holder: string, services: OpenedService[]): Promise<void>[] {
  const stores = services.flatMap(({ ports }) => ports.store ?? []);
  return stores.flatMap((store) => [store.releaseLease('log', holder), store.releaseLease('tasks', holder)]);
}

const isWrite = ({ method }: RawRequest) => method !== 'GET' && method !== 'HEAD';

/** Only a poll finds a write that makes no event, such as the request for a rebuild, so each write wakes its service. */
function afterWrites(handler: Handler, wake: () => void): Handler {
  return (request) => {
    const handling = handler(request);
    if (isWrite(request)) handling.then(wake, wake);
    return handling;
  };
}

/** A write ends the rest of the process before it needs any job. */
function beforeWrites(handler: Handler, wake: () => void): Handler {
  return (request) => (isWrite(request) && wake(), handler(request));
}

/** Lists the refusals of all services at once. Any other failure is left to the caller. */
function refuseTogether(openings: PromiseSettledResult<unknown>[]): void {
  const failures = new Set(openings.flatMap((each): unknown => (each.status === 'rejected' ? each.reason : [])));
  const [first, ...others] = [...failures].filter((each) => each instanceof CodedError).filter(isRefusalOfOne);
  if (first && others.length + 1 === failures.size) throw joinRefusals(first, others);
}

/** Whether an error concerns one service's own tables or settings, so that the others may still be opened and checked. */
export function isRefusalOfOne(error: unknown): boolean {
  return error instanceof CodedError && ['tables-refused', 'config-invalid', 'data-orphaned'].includes(error.code);
}
