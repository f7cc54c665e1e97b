import { readCalledServices, type CallerMetrics } from '@tradewind/console/called-services.ts';
import type { ReplicaView } from '@tradewind/console/status.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { ServiceProcess } from './service-process.ts';

/**
 * The timeout for a process's report. It is short, so that one slow process does not hold up the view of the others.
 */
const ANSWER_WITHIN_MS = 250;

/** Reads how the gateway and other callers see each service's replicas, together with the state of each process. */
export async function readReplicas(
  system: System,
  services: ServiceProcess[],
): Promise<Pick<ReplicaView, 'services' | 'gateways'>> {
  const gateways = services.filter(({ service }) => service === 'gateway');
  const calling = system.services.filter(({ needs }) => needs.calls.length > 0).map(({ name }) => name);
  const callers = [
    ...gateways.filter(({ holdsPort }) => holdsPort !== false),
    ...services.filter(({ service }) => calling.includes(service)),
  ];
  const called = readCalledServices(await Promise.all(callers.map(readMetrics)));
  return {
    services: system.services.map(({ name: service }) => {
      const known = called.find((each) => each.service === service);
      const processes = services.filter((each) => each.service === service);
      return {
        // A gateway that has just taken over has made no calls yet, and so has no state to report.
        ...(known ?? { service, breakers: [], refused: 0 }),
        replicas: processes.map(({ name, url, condition, restarts }) => ({
          ...(known?.replicas.find((replica) => replica.name === url) ?? { requests: 0, inFlight: 0, active: true }),
          name,
          condition,
          restarts,
        })),
      };
    }),
    gateways: gateways.flatMap(({ name, condition, restarts, holdsPort }) =>
      holdsPort === undefined ? [] : [{ name, condition, restarts, serves: holdsPort }],
    ),
  };
}

async function readMetrics({ name, admin, condition }: ServiceProcess): Promise<CallerMetrics> {
  if (condition === 'hung' || condition === 'down') return { caller: name, metrics: '' };
  const metrics = await fetch(`${admin}/metrics`, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) })
    .then((answer) => answer.text())
    .catch(() => '');
  return { caller: name, metrics };
}
