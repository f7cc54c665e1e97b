import type { ServiceProcess } from './service-process.ts';

/** All processes share the machine's cores, so many get more time. */
const READY_WITHIN_MS = { least: 90_000, ofEach: 10_000 };

/**
 * Starts all processes at once, since each waits for its dependencies. The gateway becomes ready as soon as any service
 * is ready, so it is not waited for if all services need a recovery.
 */
export async function startAll(processes: ServiceProcess[], meanwhile?: () => Promise<void>): Promise<void> {
  for (const each of processes) each.start();
  await meanwhile?.();
  const services = processes.filter(({ service }) => service !== 'gateway');
  const withinMs = Math.max(READY_WITHIN_MS.least, READY_WITHIN_MS.ofEach * processes.length);
  const waitFor = (some: ServiceProcess[]) => Promise.all(some.map((each) => each.waitUntilReady(withinMs)));
  const outcomes = await waitFor(services);
  if (outcomes.includes('ready')) await waitFor(processes.filter((each) => !services.includes(each)));
}

/** Stops the gateway before the services that it calls. */
export async function stopAll(services: ServiceProcess[]): Promise<void> {
  const gateways = services.filter(({ service }) => service === 'gateway');
  await Promise.all(gateways.map((each) => each.stop()));
  await Promise.all(services.map((each) => each.stop()));
}
