import { kubectlJson, type Cluster } from '../kubectl.ts';
import type { Job } from './job.ts';

interface ListedJob extends Job {
  metadata: Job['metadata'] & { deletionTimestamp?: string };
  status?: { conditions?: { type: string; status: string }[] };
}

/**
 * Whether an unfinished Job exists that was made from this CronJob and has `argument` among its container's arguments.
 */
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
