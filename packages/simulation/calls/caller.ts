import { BREAKER } from '@tradewind/balancer/service-calls.ts';
import { createServicesClient } from '@tradewind/balancer/services-client.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { defaultBreakerLimits } from '@tradewind/resilience/circuit-breaker.ts';
import type { Breach } from '../checks/breach.ts';
import { CallWatch } from '../checks/calls/call-watch.ts';
import { openBreakerProbesOnly } from '../checks/calls/breaker-rule.ts';
import { endsInTime, outliersAreEjected, withinBulkhead } from '../checks/calls/rules.ts';
import { createServiceView } from '../checks/calls/service-view.ts';
import { sendFrom } from '../network/exchange.ts';
import { SIMULATION_EPOCH_MS, type SimulatedProcess } from '../runtime/process.ts';
import { createTraceLogger } from '../runtime/trace-logger.ts';
import type { CalledReplica } from './called-replica.ts';
import type { CallsPlan } from './plan.ts';

interface CallerOptions {
  replicas: readonly CalledReplica[];
  plan: CallsPlan;
  report(breach: Breach): void;
}

/** Within this time, the balancer's probes must have detected that a replica hangs. */
const SILENT_MS = 2_000;

/**
 * Creates a caller's HTTP client, with the production policies and balancer. Each call is checked against the rules.
 */
export function openCaller(process: SimulatedProcess, { replicas, plan, report }: CallerOptions): HttpClient {
  const { clock, random, environment } = process;
  const origins = replicas.map(({ name }) => name);
  const endpoints = origins.map((origin) => ({ origin }));
  const view = createServiceView(origins, {
    silentMs: SILENT_MS,
    more: (seen) => [
      withinBulkhead(plan.limit),
      openBreakerProbesOnly({ ...defaultBreakerLimits, ...BREAKER }),
      endsInTime(),
      outliersAreEjected(seen),
    ],
  });
  const now = () => SIMULATION_EPOCH_MS + environment.scheduler.now / 1_000;
  const watch = new CallWatch({ caller: process.machine.name, now, viewOf: () => view, report });
  const http: HttpClient = { send: (request) => sendFrom(process, replicas, request) };
  return watch.calls(
    createServicesClient({
      http: watch.attempts(http),
      probes: watch.probes(http),
      lightSignals: true,
      endpointsOf: () => endpoints,
      strategy: plan.strategy,
      maxInFlight: plan.limit,
      clock,
      random,
      logger: createTraceLogger(environment.trace),
    }),
  );
}
