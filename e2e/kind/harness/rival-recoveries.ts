import { kubectlLines, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { Ended } from '../../restore/command-line.ts';
import { DeploymentSizes } from './deployment-sizes.ts';

const REFUSAL = /^tradewind: another `tradewind recover` is running on this platform \(.*\); wait until it has ended$/;

/**
 * Starts two recoveries at once, and a third while the services are being stopped, when no Job holds the lock in the
 * database.
 * @returns the end of the recovery that ran.
 * @throws Error unless the other two were refused in one line, and neither made a Job nor scaled the gateway
 */
export async function recoverWithRivals(cluster: Cluster, recover: () => Promise<Ended>): Promise<Ended> {
  const over = new AbortController();
  const jobs = collectJobs(cluster, over.signal);
  const sizes = new DeploymentSizes(cluster);
  const late = sizes.until('gateway', 0, { since: Date.now(), withinMs: 120_000 }).then(recover);
  const ends = await Promise.all([recover(), recover(), late]).finally(() => {
    over.abort();
    return sizes.stop();
  });
  const [ran, ...others] = ends.filter(({ end, out, err }) => !(end === 2 && out === '' && REFUSAL.test(err)));
  if (!ran || others.length > 0)
    throw new Error(`Not two of three were refused: ${ends.map(({ end, err }) => `${end} ${err}`).join(' | ')}`);
  const made = await jobs;
  if (made.length !== 2) throw new Error(`One recovery makes two Jobs, but there were: ${made.join(', ')}.`);
  const scaled = sizes.of('gateway').map(({ replicas }) => replicas);
  if (scaled.join() !== [scaled[0], 0, scaled[0]].join())
    throw new Error(`The gateway was scaled to ${scaled.join(', ')}.`);
  return ran;
}

/** Returns the names of the recovery Jobs that change until the signal aborts. */
async function collectJobs(cluster: Cluster, signal: AbortSignal): Promise<string[]> {
  const names = new Set<string>();
  const watch = ['get', 'jobs', '--selector', 'app.kubernetes.io/name=recover', '--watch-only', '--output', 'name'];
  for await (const name of kubectlLines(cluster, watch, signal)) names.add(name);
  return [...names];
}
