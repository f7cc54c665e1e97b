import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { runPass, type PassReport } from '@tradewind/upkeep/retention/pass.ts';
import { Registry } from 'prom-client';
import { faultyLog } from '../ports/log.ts';
import { storagePorts } from '../ports/storage.ts';
import { SimulatedProcess, type Machine } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { createTraceLogger } from '../runtime/trace-logger.ts';

/** Runs one pass of retention as a process of its own. @param killedAt kills it after its nth write */
export async function runExpiryJob(simulation: Simulation, run: number, killedAt?: number): Promise<void> {
  const { system, activeFaults, trace, replicas } = simulation;
  const machine: Machine = { name: `retention-${run}`, index: replicas.length + 100 + run, skewMs: 0, slowness: 1 };
  const process = new SimulatedProcess(machine, 1, simulation);
  const runtime = {
    clock: process.clock,
    random: process.random,
    logger: createTraceLogger(trace, 'retention'),
    metrics: new Registry(),
  };
  const { promise, resolve, reject } = Promise.withResolvers<PassReport | undefined>();
  if (killedAt !== undefined)
    activeFaults.arm(machine.name, {
      effect: 'crash-after',
      inject: () => resolve(undefined),
      changesOnly: true,
      calls: killedAt,
    });
  const portsOf = (declared: DeclaredService) => ({
    ...storagePorts(simulation, process, { declared, runtime }),
    log: faultyLog(simulation, process, machine.name),
  });
  runPass({ system, runtime, portsOf, isAbsent: ({ unplayed }) => unplayed !== undefined }).then(
    resolve,
    (error: unknown) => (isOutage(error) ? resolve(undefined) : reject(error)),
  );
  const report = await promise.finally(() => process.end());
  const sagas = report?.services.reduce((sum, each) => sum + each.sagas, 0);
  trace.tell(() => ({
    kind: 'fault',
    text: report ? `retention deletes ${sagas} sagas` : 'the job of retention is killed',
  }));
}
