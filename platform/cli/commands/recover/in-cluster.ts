import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { pauseDeployments } from '@tradewind/kubernetes/kubectl/pause.ts';
import { runCommandInCluster, withoutTargetOptions } from '../../run-command-in-cluster.ts';
import { INTERRUPTED, type CommandContext } from '../../terminal.ts';

/** The exit code of a run that found something to recover, and did not begin. */
export const NOT_DONE = 3;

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
    const err = (line: string) => (line.includes('--services-stopped') ? undefined : context.err(line));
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
  // An earlier command may have been killed before it had started the services again.
  if (found !== NOT_DONE) return deployments.resume().then(() => context.exit(found));
  try {
    context.err('Stopping the services until the recovery ends.');
    await deployments.pause();
    context.exit(await run('--services-stopped'));
  } catch (error) {
    if (!signal.aborted) throw error;
    context.exit(INTERRUPTED);
  } finally {
    await deployments.resume();
    context.err('The services are starting again.');
  }
}
