import type { BrokerNode, EncodedRequest } from './broker-connection.ts';
import type { KafkaCluster } from './cluster.ts';
import { fetchOffsetsOfGroups, listEndOffsets, type TopicOffsets } from './offset-requests.ts';

/** The offsets of many groups and topics at one time. */
export interface OffsetSurvey {
  /** The committed offsets, by group. */
  committed: Map<string, TopicOffsets>;
  /** The offset that the next record of each partition will get. */
  ends: TopicOffsets;
}

export interface SurveySubjects {
  groups: ReadonlySet<string>;
  topics: ReadonlySet<string>;
}

const SURVEY_CHANNEL = 'survey';
/** A broker that hangs delays the answers of the others by this long. */
const WITHIN_MS = 5_000;

/** Reads the offsets of many groups and topics with two requests to each broker. */
export class OffsetSurveyor {
  readonly #cluster: KafkaCluster;
  /** The last answer of each coordinator, by its id. Idle groups get the same bytes again, which need no decoding. */
  readonly #answers = new Map<number, { data: Buffer; decoded: OffsetSurvey['committed'] }>();

  constructor(cluster: KafkaCluster) {
    this.#cluster = cluster;
  }

  /**
   * Asks the leaders and coordinators that the cluster has cached. It does not retry, and never rejects: offsets that it
   * could not read are left out.
   */
  async survey({ groups, topics }: SurveySubjects): Promise<OffsetSurvey> {
    const cluster = this.#cluster;
    const survey: OffsetSurvey = { committed: new Map(), ends: new Map() };
    const coordinators = Map.groupBy(groups, (group) => cluster.cachedCoordinator(group)?.id);
    const commits = [...coordinators.values()].map(async (own) => {
      for (const [group, offsets] of (await this.#askCoordinator(own)) ?? []) survey.committed.set(group, offsets);
    });
    const ends = [...partitionsByLeader(cluster, topics)].map(async ([node, own]) => {
      for (const [topic, offsets] of (await ask(cluster, node, listEndOffsets(own))) ?? []) {
        const ofOtherLeaders = survey.ends.get(topic);
        survey.ends.set(topic, ofOtherLeaders ? Object.assign(ofOtherLeaders, offsets) : offsets);
      }
    });
    await Promise.all([...commits, ...ends]);
    return survey;
  }

  /** @param groups all have the same coordinator, or none that is cached */
  async #askCoordinator(groups: string[]): Promise<OffsetSurvey['committed'] | undefined> {
    const node = this.#cluster.cachedCoordinator(groups[0] ?? '');
    if (!node) return undefined;
    const request = fetchOffsetsOfGroups(groups);
    const decode = (data: Buffer) => {
      const last = this.#answers.get(node.id);
      const answer = last?.data.equals(data) ? last : { data: Buffer.from(data), decoded: request.decode(data) };
      this.#answers.set(node.id, answer);
      return answer.decoded;
    };
    return ask(this.#cluster, node, { ...request, decode });
  }
}

function partitionsByLeader(cluster: KafkaCluster, topics: Iterable<string>): Map<BrokerNode, Map<string, number[]>> {
  const byLeader = new Map<BrokerNode, Map<string, number[]>>();
  for (const topic of topics)
    for (const [node, partitions] of cluster.cachedLeaders(topic))
      byLeader.set(node, (byLeader.get(node) ?? new Map<string, number[]>()).set(topic, partitions));
  return byLeader;
}

function ask<Decoded>(
  { connections }: KafkaCluster,
  node: BrokerNode,
  request: EncodedRequest<Decoded>,
): Promise<Decoded | undefined> {
  return connections
    .call(
      SURVEY_CHANNEL,
      node,
      async (connection) =>
        connection.supports(request.apiKey, request.apiVersion) ? connection.send(request) : undefined,
      WITHIN_MS,
    )
    .catch(() => undefined);
}
