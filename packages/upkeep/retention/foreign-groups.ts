import type { GroupSurvey, Log } from '@tradewind/log/port.ts';
import type { RetentionJob } from './job.ts';

const CURE =
  "give the job's user the right Describe on the cluster and on all groups, or accept the risk with --ignore-unseen-groups.";

/** The groups of listeners and other teams. */
interface ForeignGroups {
  seen: GroupSurvey['groups'];
  /** A sentence for each cause by which the job cannot tell what a reader needs. */
  doubts: string[];
}

/** Finds the groups that the system does not declare. A group that one of our services has given up needs nothing. */
export async function findForeignGroups(job: RetentionJob, log: Log): Promise<ForeignGroups> {
  const { services, abandoned = [], external = [] } = job.system;
  const ours = [
    ...services.map(({ name }) => name),
    ...abandoned.filter((name) => !external.some(({ service }) => service === name)),
  ];
  const isForeign = ({ group }: { group: string }) => !ours.includes(group.split('.')[0] ?? '');
  if (!log.surveyGroups)
    return {
      seen: (await log.groups()).map((group) => ({ group, positions: undefined })).filter(isForeign),
      doubts: [],
    };

  const { listed, groups } = await log.surveyGroups();
  const { seen = [], unseen = [] } = Object.groupBy(groups.filter(isForeign), ({ positions }) =>
    positions ? 'seen' : 'unseen',
  );
  if (job.ignoresUnseenGroups) return { seen, doubts: [] };
  // With these rights, only a rule that denies a group can hide it, so they get a warning.
  if (listed === 'undenied')
    job.runtime.logger.warn(`Retention cannot see a group that a rule of Kafka hides from it: ${CURE}`);
  const doubts = unseen.map(({ group }) => `Kafka does not show how far ${group} has read: ${CURE}`);
  if (listed === 'allowed') doubts.push(`Kafka hides the groups of other readers, which may need old records: ${CURE}`);
  return { seen, doubts };
}
