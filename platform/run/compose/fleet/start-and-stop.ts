import type { ServiceProcess } from './service-process.ts';

/** All processes share the machine's cores, so many get more time. */
const READY_WITHIN_MS = { least: 90_000, ofEach: 10_000 };
/** More processes than `from` start in waves. All at once, they would starve each other until their connections time out. */
const WAVES = { from: 16, size: 6, withinMs: 30_000 };

/**
 * Starts the processes in any order, since each waits for its dependencies. The gateway becomes ready as soon as any service
 * is ready, so it is not waited for if all services need a recovery.
 */
export async function startAll(processes: ServiceProcess[], meanwhile?: () => Promise<void>): Promise<void> {
  await startInWaves(processes);
  await meanwhile?.();
  const services = processes.filter(({ service }) => service !== 'gateway');
  const withinMs = Math.max(READY_WITHIN_MS.least, READY_WITHIN_MS.ofEach * processes.length);
  const waitFor = (some: ServiceProcess[]) => Promise.all(some.map((each) => each.waitUntilReady(withinMs)));
  const outcomes = await waitFor(services);
  if (outcomes.includes('ready')) await waitFor(processes.filter((each) => !services.includes(each)));
}

async function startInWaves(processes: ServiceProcess[]): Promise<void> {
  const size = processes.length > WAVES.from ? WAVES.size : processes.length;
  for (let next = 0; next < processes.length; next += size) {
    const started = processes.slice(0, next);
    // A process that is late may wait for one of a later wave, so its failure is left to the wait for all.
    if (next > 0) await Promise.allSettled(started.slice(-size).map((each) => each.waitUntilReady(WAVES.withinMs)));
    if (started.some((each) => !each.isWanted)) throw new Error('the start was cancelled');
    for (const each of processes.slice(next, next + size)) each.start();
  }
}

/** Stops the gateway before the services that it calls. */
export async function stopAll(services: ServiceProcess[]): Promise<void> {
  const gateways = services.filter(({ service }) => service === 'gateway');
  await Promise.all(gateways.map((each) => each.stop()));
  await Promise.all(services.map((each) => each.stop()));
}
