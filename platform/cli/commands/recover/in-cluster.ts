import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { isJobUnderway } from '@tradewind/kubernetes/job/underway.ts';
import { pauseDeployments } from '@tradewind/kubernetes/kubectl/pause.ts';
import { runCommandInCluster, withoutTargetOptions } from '../../run-command-in-cluster.ts';
import { INTERRUPTED, type CommandContext } from '../../terminal.ts';

/** The exit code of a run that found something to recover, and did not begin. */
export const NOT_DONE = 3;
/** The flag of the Job that repairs. */
const SERVICES_STOPPED = '--services-stopped';

/**
 * Recovers a platform in a cluster. A first Job looks beside the running services. If it finds work, their Deployments
 * are scaled to zero, a second Job repairs, and they are scaled back. No Job has a right on the cluster's API.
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
  // Of two commands at once, the one whose Job ends last starts the services. Each has deleted its own Job by now.
  const resume = async (): Promise<boolean> => {
    // If the Jobs cannot be listed, the services start: those under repair take no write anyway.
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
