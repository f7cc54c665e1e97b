import { createServicesClient } from '@tradewind/balancer/services-client.ts';
import type { HttpClient, HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { httpErrors } from '@tradewind/chassis/http/client.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { CallWatch } from '../checks/calls/call-watch.ts';
import { createServiceView, type ServiceView } from '../checks/calls/service-view.ts';
import { exchange, sendFrom } from '../network/exchange.ts';
import { GATEWAY } from '../plan/targets.ts';
import { createPortCaller } from '../runtime/port-call.ts';
import { portOperations } from '../runtime/port-operation.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';

const operations = portOperations('http', { reading: [], changing: ['send'] });

/**
 * Creates a process's HTTP client for the other services. It balances as in production, and faults can hit each
 * attempt.
 */
export function servicesHttp(simulation: Simulation, process: SimulatedProcess): HttpClient {
  const originsOf = (service: string) => simulation.replicasOf(service).map(({ name }) => name);
  const endpoints = Object.fromEntries(
    Object.keys(simulation.plan.replicas)
      .filter((service) => service !== GATEWAY)
      .map((service) => [service, originsOf(service).map((origin) => ({ origin }))]),
  );
  const views = new Map<string, ServiceView>();
  const watch = new CallWatch({
    caller: process.name,
    now: () => process.clock.elapsed(),
    aheadMs: () => Math.max(0, process.clock.now() - process.clock.elapsed()),
    viewOf: (target) => {
      const service = target.replace(/-\d+$/, '');
      const view = views.get(service) ?? createServiceView(originsOf(service));
      views.set(service, view);
      return view;
    },
    report: (breach) => simulation.breaches.push(breach),
  });
  const balanced = createServicesClient({
    http: watch.attempts(faultyHttp(simulation, process)),
    probes: watch.probes(faultyProbes(simulation, process)),
    lightSignals: true,
    endpointsOf: (service) => endpoints[service],
    clock: process.clock,
    logger: simulation.logger,
    random: seededRandom(`${simulation.seed}:${process.name}:balancer`),
  });
  const watched = watch.calls(balanced);
  return simulation.driven?.observeHttp?.(watched) ?? watched;
}

/** Wraps the client by which a process calls its own services. No fault hits such a call. */
export function directHttp(simulation: Simulation, direct: HttpClient): HttpClient {
  const http: HttpClient = {
    send: (request) => direct.send(request).then((answer) => noteError(simulation, request, answer)),
  };
  return simulation.driven?.observeHttp?.(http) ?? http;
}

/** Creates the HTTP client that sends each request to the replica that it names, subject to faults. */
export function faultyHttp(simulation: Simulation, process: SimulatedProcess): HttpClient {
  const callPort = createPortCaller(process);
  return {
    send: (request) =>
      callPort(
        operations.send,
        () => sendFrom(process, simulation.replicas, request).then((answer) => noteError(simulation, request, answer)),
        () => `${request.service} ${request.method} ${request.path} ${request.headers['idempotency-key'] ?? ''}`,
      ),
  };
}

/** Records a replica's 500 as a breach here, since the balancer hides it behind the answer of another replica. */
function noteError({ breaches }: Simulation, { path }: HttpRequest, answer: HttpResponse): HttpResponse {
  if (answer.status === 500)
    breaches.push({
      invariant: 'no-internal-error',
      subject: path,
      detail: `500: ${answer.body.toString().slice(0, 300)}`,
    });
  return answer;
}

/**
 * Creates the HTTP client for health probes. They do not count as port calls: there are so many that few crashes would
 * hit anything else.
 */
function faultyProbes(simulation: Simulation, process: SimulatedProcess): HttpClient {
  return {
    send: (request) =>
      new Promise((resolve, reject) => {
        if (simulation.activeFaults.isDown('http')) return reject(operations.send.refusedError());
        sendFrom(process, simulation.replicas, request).then(
          (answer) => process.later(0, () => resolve(answer)),
          (error: unknown) => process.later(0, () => reject(error)),
        );
      }),
  };
}

/** Sends a request to a random replica of a service, as a client outside of the platform does. @throws as `exchange` */
export function sendToAny(
  simulation: Simulation,
  request: HttpRequest,
  { timeoutMs, random }: { timeoutMs: number; random: Random },
): Promise<HttpResponse> {
  const replicas = simulation.replicasOf(request.service);
  const host = replicas[Math.floor(random.next() * replicas.length)];
  if (!host) throw httpErrors.error('http-unreachable', `there is no ${request.service}`);
  return exchange(simulation, host, request, { timeoutMs, random });
}
