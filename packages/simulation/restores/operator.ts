import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import type { MemoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { IN_FLIGHT_MS } from '@tradewind/upkeep/recovery/databases.ts';
import { recoverSystem, type SystemRecoveryOptions } from '@tradewind/upkeep/recovery/system/recover.ts';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import { Registry } from 'prom-client';
import type { Clients } from '../client/clients.ts';
import type { Recovering } from '../plan/faults.ts';
import { faultyLog } from '../ports/log.ts';
import { storagePorts } from '../ports/storage.ts';
import { faultyTasks } from '../ports/tasks.ts';
import { SimulatedProcess, type Machine } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { Supervisor } from '../runtime/supervisor.ts';
import { createTraceLogger } from '../runtime/trace-logger.ts';
import { isBehind } from './restorable-store.ts';
import { checkHolds, checkRest } from './short-recovery.ts';

export interface OperatorContext {
  simulation: Simulation;
  supervisor: Supervisor;
  clients: Clients;
}

interface CommandOptions extends Pick<SystemRecoveryOptions, 'partitions' | 'full' | 'dryRun' | 'acceptLoss'> {
  /** The process is killed after its nth write. */
  interruptedAt?: number | undefined;
}

/** After an unfinished recovery, the services run for this long before the simulated person tries again. */
const AGAIN_AFTER_MS = 1_000;

/**
 * Runs `tradewind recover` as docs/operate/backups.md tells a person to: a dry run, then the real command until it finishes.
 * If a service still refuses to work after that, the command is run again with `acceptLoss`.
 */
export async function recover(
  recovering: Recovering & { partitions?: number },
  context: OperatorContext,
): Promise<void> {
  const { simulation } = context;
  const { interruptedAt, partitions } = recovering;
  // A real database that has all services goes back whole, with its log. The simulated one goes back in parts.
  const full = recovering.full ?? simulation.oneDatabase;
  const found = await runCommand(context, { dryRun: true, partitions, full });
  // A loss looks like work in flight for some seconds. A real restore takes longer than that, and a simulated one does not.
  if (!found?.needed) await simulation.clock.sleep(IN_FLIGHT_MS);
  const report = await runToEnd(context, { interruptedAt, partitions, full });
  simulation.restores.behind.clear();
  if (!full) checkHolds(simulation, report);
  if (report.extent === 'short') checkRest(simulation, await runCommand(context, { dryRun: true, full: true }, false));
}

async function runToEnd(context: OperatorContext, options: CommandOptions): Promise<SystemReport> {
  const { simulation, supervisor } = context;
  const { restores, trace, clock } = simulation;
  trace.tell(() => ({ kind: 'fault', text: `an operator runs tradewind recover${options.full ? ' --full' : ''}` }));
  const report = await runCommand(context, options);
  trace.tell(() => ({ kind: 'fault', text: report ? summarize(report) : 'the recovery is interrupted' }));
  for (const service of restores.behind) if (!isBehind(simulation, service)) restores.behind.delete(service);
  supervisor.startServices();
  const isHeld = report?.databases.some(({ state }) => state === 'held');
  if (report && !isHeld && !report.unfinished) return report;
  await clock.sleep(AGAIN_AFTER_MS);
  return runToEnd(context, { ...options, interruptedAt: undefined, acceptLoss: isHeld ?? options.acceptLoss });
}

/** Retries each request whose stored response a restore has removed, but whose events had reached the log. */
export function retryRequests({ simulation: { restores }, clients }: OperatorContext): void {
  const recovered = new Set(restores.removed.filter(({ wasPublished }) => wasPublished).map(({ event }) => event.id));
  const keys = new Set(
    restores.keyedCommits.filter(({ eventIds: [first = ''] }) => recovered.has(first)).map(({ key }) => key),
  );
  for (const key of keys)
    for (const request of clients.gateway.acceptedUnder(key)) clients.start(() => clients.gateway.send(request));
}

/**
 * Runs the recovery as a process that faults can hit.
 * @param isRecorded whether the operator reads the report, so that the losses in it count as named.
 * @returns undefined if it was killed, or an outage ended it
 */
async function runCommand(
  { simulation, supervisor }: OperatorContext,
  { interruptedAt, ...options }: CommandOptions,
  isRecorded = true,
) {
  const { system, activeFaults, restores, trace } = simulation;
  const run = (restores.recoveries += 1);
  // Each run has a machine of its own, so that a fault that was armed for one does not hit the next.
  const machine: Machine = { name: `recover-${run}`, index: simulation.replicas.length + run, skewMs: 0, slowness: 1 };
  const process = new SimulatedProcess(machine, 1, simulation);
  const { clock, random } = process;
  const runtime: ServiceRuntime = {
    clock,
    random,
    logger: createTraceLogger(trace, 'recover'),
    metrics: new Registry(),
  };
  const connections: MemoryTasks[] = [];
  const { promise, resolve, reject } = Promise.withResolvers<SystemReport | undefined>();
  const interrupt = { effect: 'crash-after', inject: () => resolve(undefined), changesOnly: true } as const;
  recoverSystem({
    ...options,
    system,
    runtime,
    settingsOf: ({ name }) => simulation.settingsOf(name),
    portsOf(declared) {
      const { tasks, connection } = faultyTasks(simulation, process);
      connections.push(connection);
      // The recovery decodes no record, so poison-record faults, which imitate a service's old release, skip it.
      return {
        ...storagePorts(simulation, process, { declared, runtime }),
        log: faultyLog(simulation, process, machine.name),
        tasks,
      };
    },
    stopServices: () => supervisor.stopServices(),
    onRepair() {
      if (interruptedAt !== undefined) activeFaults.arm(machine.name, { ...interrupt, calls: interruptedAt });
    },
  }).then(resolve, (error: unknown) => (isOutage(error) ? resolve(undefined) : reject(error)));
  const report = await promise.finally(() => {
    for (const connection of connections) connection.crash();
    process.end();
  });
  if (report && isRecorded) restores.reports.push(report);
  return report;
}

function summarize({ needed, databases, topics, sagas, losses }: SystemReport): string {
  if (!needed) return 'the recovery finds nothing to do';
  const done = [
    ...databases.flatMap(({ service, recovered: { events } }) =>
      events > 0 ? `${events} events back in ${service}` : [],
    ),
    ...topics.map(({ topic, published }) => `${published} records in ${topic}`),
    ...sagas.map(({ id, action }) => `${id} ${action}`),
    ...losses.map(({ kind, subject }) => `${subject} reported (${kind})`),
  ];
  return `the recovery ends${done.length > 0 ? ': ' : ''}${done.join(', ')}`;
}
