import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, kubectlJson, type Cluster } from '../kubectl.ts';
import { disownPatchedFields } from './disown.ts';
import { SERVICES } from './pause.ts';

const RELEASE = 'app.kubernetes.io/instance';
const TOPICS = 'kafkatopics.kafka.strimzi.io';
const USERS = 'kafkausers.kafka.strimzi.io';
const GROW_WITHIN_MS = 180_000;
const POLL_MS = 1_000;

interface Resource {
  metadata: { name: string; generation?: number; labels?: Record<string, string> };
}

interface KafkaTopic extends Resource {
  spec: { partitions: number };
  status?: { observedGeneration?: number; conditions?: { type: string; status: string }[] };
}

interface KafkaUser extends Resource {
  spec: { authorization?: { acls: { resource: { type: string; name: string } }[] } };
}

/**
 * Finds the KafkaTopics whose partitions `recover` is to raise; none if Strimzi does not run the release's Kafka.
 * @param only the topics that are meant. Default: all of the release that has the CronJob `recover`.
 * @throws Error in one line if a service of another release may read one: it would handle the whole history again
 */
export async function findRaisableTopics(cluster: Cluster, only: string[] | undefined): Promise<string[]> {
  const release = releaseOf(await kubectlJson<Resource>(cluster, ['get', 'cronjob', 'recover']));
  const own = (await list(cluster, TOPICS)).filter((each) => releaseOf(each) === release).map(nameOf);
  const topics = own.filter((name) => only?.includes(name) ?? name.startsWith('tradewind.'));
  const services = await list(cluster, 'deployments', '--selector', SERVICES);
  const others = services.filter((each) => releaseOf(each) !== release).map(nameOf);
  if (others.length === 0) return topics;
  const refuse = (who: string) =>
    new Error(
      `${who}, and would handle all old events again: name with --only the services whose topics no other release reads`,
    );
  if (own.length === 0 && !only) throw refuse(`${others.join(', ')} of another release may read these topics`);
  for (const user of (await list<KafkaUser>(cluster, USERS)).filter((each) => others.includes(nameOf(each)))) {
    const acl = user.spec.authorization?.acls.find(
      ({ resource: { type, name } }) => type === 'topic' && topics.includes(name),
    );
    if (acl) throw refuse(`${nameOf(user)} of the release ${releaseOf(user)} reads ${acl.resource.name}`);
  }
  return topics;
}

/**
 * Has Strimzi add partitions to KafkaTopics, and waits for that. The chart keeps the number that a KafkaTopic has.
 * @throws Error in one line
 */
export async function growTopics(
  cluster: Cluster,
  names: string[],
  partitions: number,
  signal: AbortSignal,
): Promise<void> {
  const read = async () => (await list<KafkaTopic>(cluster, TOPICS)).filter((each) => names.includes(nameOf(each)));
  const patch = JSON.stringify({ spec: { partitions } });
  for (const topic of await read()) {
    if (topic.spec.partitions < partitions)
      await kubectl(cluster, ['patch', TOPICS, nameOf(topic), '--type', 'merge', '--patch', patch]);
    await disownPatchedFields(cluster, TOPICS, nameOf(topic));
  }
  for (const end = Date.now() + GROW_WITHIN_MS; ; await sleep(POLL_MS, undefined, { signal })) {
    const waiting = (await read()).find((topic) => !isReady(topic));
    if (!waiting) return;
    if (Date.now() > end)
      throw new Error(
        `Strimzi has not added the partitions: \`kubectl describe kafkatopic ${nameOf(waiting)}\` says why`,
      );
  }
}

function isReady({ metadata, status: { observedGeneration, conditions = [] } = {} }: KafkaTopic): boolean {
  return (
    observedGeneration === metadata.generation &&
    conditions.some(({ type, status }) => type === 'Ready' && status === 'True')
  );
}

/** Lists the resources of a kind; none if the cluster does not know that kind. */
async function list<Item = Resource>(cluster: Cluster, ...args: string[]): Promise<Item[]> {
  try {
    return (await kubectlJson<{ items: Item[] }>(cluster, ['get', ...args])).items;
  } catch (error) {
    if (String(error).includes("doesn't have a resource type")) return [];
    throw error;
  }
}

const nameOf = ({ metadata }: Resource) => metadata.name;
const releaseOf = ({ metadata }: Resource) => metadata.labels?.[RELEASE];
