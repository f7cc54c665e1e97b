import { isJobUnderway } from '@tradewind/kubernetes/job/underway.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { takeLease, type HeldLease } from '@tradewind/kubernetes/kubectl/lease.ts';
import { pauseDeployments } from '@tradewind/kubernetes/kubectl/pause.ts';
import { findRaisableTopics, growTopics } from '@tradewind/kubernetes/kubectl/topics.ts';
import { recoveryCronJobOf } from '@tradewind/kubernetes/releases.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { runCommandInCluster, withoutTargetOptions } from '../../installation/job.ts';
import { findOwnRelease } from '../../system-file.ts';
import { INTERRUPTED, UserError, type CommandContext } from '../../terminal.ts';

/** The exit code of a run that found something to recover, but repaired nothing because the services still run. */
export const NOT_DONE = 3;
/** The flag that tells the second Job that the services are stopped, so that it may repair. */
const SERVICES_STOPPED = '--services-stopped';

/**
 * Recovers a release in a cluster. A first Job repairs restored databases while the services run. Only if it asks for a
 * stop, as after a lost log, the Deployments are scaled to zero, a second Job repairs, and they are scaled up again. This
 * process does the scaling, since the Jobs have no rights on the Kubernetes API. It holds a Lease throughout, since a
 * Job's lock in the database does not cover the scaling.
 */
export async function recoverInCluster(
  cluster: Cluster,
  { dryRun, partitions, only }: { dryRun?: true; partitions?: number; only?: string[] },
  context: CommandContext,
): Promise<void> {
  const system = await findOwnRelease(context.edition);
  if (system.partOf !== undefined) return recoverFurtherRelease(cluster, system, partitions, context);
  const topics = partitions ? await findRaisableTopics(cluster, only?.map(topicOf)) : [];
  if (dryRun) return context.exit(await runRecoveryJob(cluster, context));
  const signal = context.interrupted();
  const grow = async () => partitions && growTopics(cluster, topics, partitions, signal);
  let lease: HeldLease | undefined;
  try {
    lease = await excludeOthers(cluster, signal, context);
    context.exit(await checkAndRepair(cluster, { lease, signal, grow }, context));
  } catch (error) {
    if (!signal.aborted) throw error;
    context.exit(INTERRUPTED);
  } finally {
    await lease?.release();
  }
}

/**
 * Runs the Job of a further release, which has the credentials of that release only. It scales nothing, so the Job's lock is
 * enough, and a recovery that needs a stop asks its user for that.
 */
async function recoverFurtherRelease(
  cluster: Cluster,
  system: { name: string; partOf?: string },
  partitions: number | undefined,
  context: CommandContext,
): Promise<void> {
  if (partitions)
    throw new UserError(
      `the topics of ${system.name} cannot be raised, since a raise covers only the first release; to raise those of ${system.partOf}, run it in that project`,
    );
  await runCommandInCluster(cluster, { cronJob: recoveryCronJobOf(system) }, context);
}

/**
 * Takes the Lease `recover`.
 * @returns undefined if the user has no rights on Leases.
 * @throws UserError if another recovery runs
 */
async function excludeOthers(
  cluster: Cluster,
  signal: AbortSignal,
  { err }: CommandContext,
): Promise<HeldLease | undefined> {
  const onWait = (seconds: number) =>
    err(`An earlier \`tradewind recover\` seems to have died. This one takes over in ${seconds} s.`);
  const taken = await takeLease(cluster, 'recover', { signal, onWait }).catch((error: unknown) => {
    if (!String(error).includes('(Forbidden)')) throw error;
    err('You have no right to write Leases, so make sure yourself that no other `tradewind recover` runs.');
    return undefined;
  });
  if (taken && 'holder' in taken)
    throw new UserError(
      `another \`tradewind recover\` is running on this platform (${taken.holder}); wait until it has ended`,
    );
  return taken;
}

/** Runs the two Jobs, with the services stopped for the second. @returns the exit code */
async function checkAndRepair(
  cluster: Cluster,
  { lease, signal, grow }: { lease: HeldLease | undefined; signal: AbortSignal; grow(): Promise<unknown> },
  context: CommandContext,
): Promise<number> {
  const found = await runRecoveryJob(cluster, context);
  if (found === 2 || found === INTERRUPTED) return found;
  // New partitions stay empty until the repair, so they are added before the stop.
  await grow();
  const deployments = pauseDeployments(cluster, signal);
  const isReplaced = async () => (await lease?.isHeld()) === false;
  const requireLease = async () => {
    if (await isReplaced()) throw new UserError('another `tradewind recover` has taken over from this one');
  };
  const resume = async (): Promise<boolean> => {
    // This command's own Job is deleted by now, so a Job that is underway belongs to a command without the Lease.
    const isOtherAtWork = async () => (await isReplaced()) || isJobUnderway(cluster, 'recover', SERVICES_STOPPED);
    // If the cluster does not tell, the services are started: a service that is being repaired refuses writes anyway.
    if (await isOtherAtWork().catch(() => false)) {
      context.err('Another `tradewind recover` is repairing, and starts the services when it ends.');
      return false;
    }
    await deployments.resume();
    return true;
  };
  // An earlier command may have been killed before it had started the services again.
  if (found !== NOT_DONE) return resume().then(() => found);
  await requireLease();
  try {
    context.err('Stopping the services until the recovery ends.');
    await deployments.pause();
    await requireLease();
    return await runRecoveryJob(cluster, context, SERVICES_STOPPED);
  } finally {
    if (await resume()) context.err('The services are starting again.');
  }
}

/** Runs this command as a Job, with further arguments. @returns its exit code */
async function runRecoveryJob(cluster: Cluster, context: CommandContext, ...more: string[]): Promise<number> {
  let code = 0;
  const args = [...withoutTargetOptions(context.args), ...more];
  const err = (line: string) => (line.includes(SERVICES_STOPPED) ? undefined : context.err(line));
  await runCommandInCluster(
    cluster,
    { cronJob: 'recover', args },
    { ...context, err, exit: (value) => (code = value) },
  );
  return code;
}
