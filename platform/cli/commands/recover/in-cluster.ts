import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { isJobUnderway } from '@tradewind/kubernetes/job/underway.ts';
import { pauseDeployments } from '@tradewind/kubernetes/kubectl/pause.ts';
import { runCommandInCluster, withoutTargetOptions } from '../../run-command-in-cluster.ts';
import { INTERRUPTED, type CommandContext } from '../../terminal.ts';

/** The exit code of a run that found something to recover, but repaired nothing because the services still run. */
export const NOT_DONE = 3;
/** The flag that tells the second Job that the services are stopped, so that it may repair. */
const SERVICES_STOPPED = '--services-stopped';

/**
 * Recovers a platform in a cluster. A first Job checks for damage while the services run. If it finds any, their
 * Deployments are scaled to zero, a second Job repairs, and they are scaled up again. This process does the scaling,
 * since the Jobs have no rights on the Kubernetes API.
 */
export async function recoverInCluster(
  cluster: Cluster,
  { dryRun }: { dryRun?: true },
  context: CommandContext,
): Promise<void> {
  const run = async (...more: string[]): Promise<number> => {
    let code = 0;
    const args = [...withoutTargetOptions(context.args), ...more];
    const err = (line: string) => (line.includes(SERVICES_STOPPED) ? undefined : context.err(line));
    await runCommandInCluster(
      cluster,
      { cronJob: 'recover', args },
      { ...context, err, exit: (value) => (code = value) },
    );
    return code;
  };
  const found = await run();
  if (dryRun || found === 2 || found === INTERRUPTED) return context.exit(found);
  const signal = context.interrupted();
  const deployments = pauseDeployments(cluster, signal);
  // If two `recover` commands run at once, the one whose Job ends last starts the services. This command's own Job is
  // deleted by now, so a Job that is underway belongs to the other.
  const resume = async (): Promise<boolean> => {
    // If the Jobs cannot be listed, the services are started: a service that is being repaired refuses writes anyway.
    if (await isJobUnderway(cluster, 'recover', SERVICES_STOPPED).catch(() => false)) {
      context.err('Another `tradewind recover` is repairing, and starts the services when it ends.');
      return false;
    }
    await deployments.resume();
    return true;
  };
  // An earlier command may have been killed before it had started the services again.
  if (found !== NOT_DONE) return resume().then(() => context.exit(found));
  try {
    context.err('Stopping the services until the recovery ends.');
    await deployments.pause();
    context.exit(await run(SERVICES_STOPPED));
  } catch (error) {
    if (!signal.aborted) throw error;
    context.exit(INTERRUPTED);
  } finally {
    if (await resume()) context.err('The services are starting again.');
  }
}
