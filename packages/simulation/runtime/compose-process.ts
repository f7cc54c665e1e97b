import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { signCallers, verifyCallers } from '@tradewind/chassis/http/caller-proof.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { SharedCommits } from '@tradewind/core/commands/runtime/shared-commits/shared-commits.ts';
import { accessOf, hasParkingLot, canShareCommits } from '@tradewind/core/services/access.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { ReplicaHints } from '@tradewind/gateway/http/replica-hints.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { MemoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { Registry } from 'prom-client';
import { databaseOf } from '../plan/targets.ts';
import { faultyHttp, servicesHttp } from '../ports/http.ts';
import { faultyLog } from '../ports/log.ts';
import { ownAdapters } from '../ports/own-ports.ts';
import { faultyParkingLot } from '../ports/parking-lot.ts';
import { faultyStore } from '../ports/store.ts';
import { enqueueInCommit, faultyTasks } from '../ports/tasks.ts';
import { plainTextTokens } from '../ports/tokens.ts';
import { faultyContinuity } from '../restores/restorable-store.ts';
import type { SimulatedProcess } from './process.ts';
import type { Simulation } from './simulation.ts';
import { createTraceLogger } from './trace-logger.ts';

const SECRET = 'known to the services';

/** The service and connections of a simulated process, before it starts. */
interface ComposedProcess {
  service: Service;
  handler: Handler;
  /** The process's connection to the work queue, which breaks when the process dies. */
  connection: MemoryTasks;
}

/** Builds a service or the gateway for the simulation, with adapters in memory whose calls can be delayed or fail. */
export function composeProcess(simulation: Simulation, process: SimulatedProcess, name: string): ComposedProcess {
  const { clock, random, version } = process;
  const logger = createTraceLogger(simulation.trace, name, version);
  const runtime: ServiceRuntime = { clock, random, logger, metrics: new Registry() };
  const { tasks, connection } = faultyTasks(simulation, process);
  const http = signCallers(servicesHttp(simulation, process), SECRET);
  const declared = simulation.declarationOf(name, version);
  if (!declared) {
    const ports = { http, tokens: plainTextTokens(process), wakeup: hintsOf(simulation, process) };
    const service = gateway(simulation.systemOf(version).manifest, ports, runtime);
    return { service, handler: service.handler, connection };
  }
  const access = accessOf(declared);
  const outlet = simulation.pods?.add(process, name);
  const ports: ServicePorts = {
    ...storagePorts(simulation, process, declared, runtime),
    ...(outlet && { wakeup: outlet }),
    tasks: access.tasks && tasks,
    sharedCommits: sharedCommitsOf(simulation, process, declared),
    http: access.calls.length > 0 ? http : undefined,
    reportBug: (subject, error) =>
      simulation.breaches.push({ invariant: 'no-internal-error', subject, detail: errorMessage(error) }),
  };
  const service = createService(
    declared,
    simulation.limits.watch(process, ports),
    runtime,
    simulation.settingsOf(name, version),
  );
  const served = outlet ? { ...service, routes: [...service.routes, outlet.route] } : service;
  const handler = verifyCallers(createServiceHandler(served, runtime), { secret: SECRET }, runtime);
  return { service, handler, connection };
}

function hintsOf(simulation: Simulation, process: SimulatedProcess): ReplicaHints | undefined {
  if (!simulation.pods) return undefined;
  const replicasOf = (service: string) => simulation.replicasOf(service).map(({ name }) => name);
  const http = signCallers(faultyHttp(simulation, process), SECRET);
  return new ReplicaHints({ http, replicasOf, clock: process.clock });
}

function sharedCommitsOf({ oneDatabase, stories }: Simulation, process: SimulatedProcess, declared: DeclaredService) {
  const create = (scope: SharedCommits['scope']) =>
    new SharedCommits(process.clock, { sending: (steps) => stories?.note(steps) }, scope);
  if (oneDatabase) return oneDatabase.sharedCommitsOf(process, () => create('system'));
  return canShareCommits(declared) ? create('service') : undefined;
}

/** Creates a process's adapters for all that a service stores: its database, the log, and its own ports. */
export function storagePorts(
  simulation: Simulation,
  process: SimulatedProcess,
  declared: DeclaredService,
  runtime: ServiceRuntime,
): ServicePorts {
  return {
    ...databasePorts(simulation, process, declared),
    keys: declared.personal && simulation.durable.keys,
    restorable: simulation.plan.restorable === true,
    log: accessOf(declared).log && simulation.aroundLog(faultyLog(simulation, process, declared.name)),
    adapters: ownAdapters(simulation, process, declared, runtime),
  };
}

function databasePorts(
  simulation: Simulation,
  process: SimulatedProcess,
  declared: DeclaredService,
): Pick<ServicePorts, 'store' | 'continuity' | 'lot' | 'wakeup'> {
  const { name, needs } = declared;
  const clock = process.trueClock;
  const wakeup = simulation.wakeups.forProcess(process);
  const kept = simulation.durable.of(name);
  const enqueue = enqueueInCommit(simulation, process);
  const open = (told: Wakeup) =>
    memoryEventStore({ topic: topicOf(name), name, clock, wakeup: told, enqueue, durable: kept.store });
  const store = needs.store && (simulation.pods?.openStore(process, open) ?? open(wakeup));
  const lot = hasParkingLot(declared) && memoryParkingLot({ clock, durable: kept.lot });
  return {
    wakeup,
    ...(store && { store: faultyStore(simulation, process, store, name) }),
    ...(store && simulation.plan.restorable && { continuity: faultyContinuity(simulation, process, store, name) }),
    ...(lot && {
      lot: faultyParkingLot(simulation, process, lot, { service: name, database: databaseOf(name, needs.store) }),
    }),
  };
}
