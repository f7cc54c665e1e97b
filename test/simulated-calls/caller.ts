import { BREAKER } from '@tradewind/balancer/service-calls.ts';
import { createServicesClient } from '@tradewind/balancer/services-client.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { defaultBreakerLimits } from '@tradewind/resilience/circuit-breaker.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import { CallWatch } from '@tradewind/simulation/checks/calls/call-watch.ts';
import { openBreakerProbesOnly } from './breaker-rule.ts';
import { endsInTime, outliersAreEjected, withinBulkhead } from './rules.ts';
import { createServiceView } from '@tradewind/simulation/checks/calls/service-view.ts';
import { sendFrom } from '@tradewind/simulation/network/exchange.ts';
import { SIMULATION_EPOCH_MS, type SimulatedProcess } from '@tradewind/simulation/runtime/process.ts';
import { createTraceLogger } from '@tradewind/simulation/runtime/trace-logger.ts';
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
