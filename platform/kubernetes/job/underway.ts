import { kubectlJson, type Cluster } from '../kubectl.ts';
import type { Job } from './job.ts';

interface ListedJob extends Job {
  metadata: Job['metadata'] & { deletionTimestamp?: string };
  status?: { conditions?: { type: string; status: string }[] };
}

/** Whether a Job that `runJob` has made from this CronJob, and whose program has this argument, has yet to end. */
export async function isJobUnderway(cluster: Cluster, cronJob: string, argument: string): Promise<boolean> {
  const { items } = await kubectlJson<{ items: ListedJob[] }>(cluster, ['get', 'jobs']);
  return items
    .filter((job) => job.metadata.name.startsWith(`${cronJob}-`) && !hasEnded(job))
    .some(({ spec }) => spec.template.spec.containers[0]?.args?.includes(argument));
}

function hasEnded({ metadata, status: { conditions = [] } = {} }: ListedJob): boolean {
  const isOver = conditions.some(({ type, status }) => ['Complete', 'Failed'].includes(type) && status === 'True');
  return isOver || metadata.deletionTimestamp !== undefined;
}
