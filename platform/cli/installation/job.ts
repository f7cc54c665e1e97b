import type { RunJobOptions } from '@tradewind/kubernetes/job/run.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { INTERRUPTED, type CommandContext } from '../terminal.ts';

/** The prefix that marks the remote command's standard error lines, since a pod's log has only one stream. */
const STDERR_MARK = 'stderr| ';
/** Options that locate the platform. They are not passed on to a command that runs inside the cluster. */
const TARGET_OPTIONS = ['--data', '--topology', '--context', '--namespace'];

/**
 * The command to run in the cluster: the current one, unless `args` gives another. The rest is as in `RunJobOptions`.
 */
export type ClusterCommand = Pick<RunJobOptions, 'cronJob' | 'files' | 'env' | 'onStarted'> & { args?: string[] };

/**
 * Runs a command inside the cluster, as a Job made from a suspended CronJob, for commands that need direct access to
 * the servers. The Job's output and exit code become those of this process.
 */
export async function runCommandInCluster(
  cluster: Cluster,
  { cronJob, args, files, env, onStarted }: ClusterCommand,
  context: CommandContext,
): Promise<void> {
  const { runJob } = await import('@tradewind/kubernetes/job/run.ts');
  const signal = context.interrupted();
  try {
    const code = await runJob(cluster, {
      cronJob,
      args: ['platform/cli/main.ts', ...(args ?? withoutTargetOptions(context.args))],
      env: { ...env, MARK_ERRORS: STDERR_MARK },
      signal,
      ...(files && { files }),
      ...(onStarted && { onStarted }),
      onLine: (text) =>
        text.startsWith(STDERR_MARK) ? context.err(text.slice(STDERR_MARK.length)) : context.out(text),
    });
    if (code !== 0) context.exit(code);
  } catch (error) {
    if (!signal.aborted) throw error;
    context.exit(INTERRUPTED);
  }
}

export function withoutTargetOptions(args: string[]): string[] {
  return args.filter(
    (word, at) =>
      !TARGET_OPTIONS.some((option) => word === option || word.startsWith(`${option}=`) || args[at - 1] === option),
  );
}
