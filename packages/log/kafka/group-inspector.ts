import { partitionName, type TopicPartition } from '../group/store.ts';
import { EARLIEST, LATEST, type FetchedPartition } from './broker-connection.ts';
import type { KafkaCluster } from './cluster.ts';
import { BrokerError, requireSuccess, toLogError } from './failure.ts';
import { describeClassicGroup, describeConsumerGroup, type GroupMembership } from './group-description.ts';
import { OffsetSurveyor, type OffsetSurvey, type SurveySubjects } from './offset-survey.ts';
import { listOffsets, requireGroupSuccess } from './positions.ts';

/** The offsets of a partition between which a consumer of committed records can read. */
export interface ReadableRange {
  first: number;
  /** The last stable offset: where the oldest open transaction begins, or else the end of the partition. */
  stable: number;
}

/**
 * The number of real records before the offset `to`. Transaction markers, aborted records and compacted offsets do not
 * count.
 */
export interface RecordCount {
  to: number;
  records: number;
}

const COUNT_CHANNEL = 'count';
/**
 * The sizes of successive fetches while counting. They grow, since most counts end with the first batch, but an aborted
 * transaction may be long.
 */
const PAGE_BYTES = [16_000, 250_000, ...Array<number>(8).fill(1_000_000)];

/** Inspects the consumer groups of any program from outside. It joins no group and commits nothing. */
export class GroupInspector {
  readonly #cluster: KafkaCluster;
  readonly #surveyor: OffsetSurveyor;

  constructor(cluster: KafkaCluster) {
    this.#cluster = cluster;
    this.#surveyor = new OffsetSurveyor(cluster);
  }

  /**
   * Describes what a group's members read. It needs the right `Describe` on the group.
   * @throws CodedError `log-forbidden` · `log-unavailable`
   */
  membership(group: string): Promise<GroupMembership> {
    return this.#cluster.retry(async () => {
      const classic = await this.#describe(group, describeClassicGroup(group));
      return classic.state === 'absent' ? this.#describe(group, describeConsumerGroup(group)) : classic;
    });
  }

  /**
   * Returns the readable range of each partition, by partition name. It needs the right `Describe` on the topics.
   * @throws CodedError `topic-unknown` · `log-forbidden` · `log-unavailable`
   */
  readableRanges(wanted: TopicPartition[]): Promise<Map<string, ReadableRange>> {
    const cluster = this.#cluster;
    return cluster.retry(async () => {
      const [first, stable] = await Promise.all([
        listOffsets(cluster, wanted, EARLIEST),
        listOffsets(cluster, wanted, LATEST, 'read-committed'),
      ]);
      return new Map([...stable].map(([name, offset]) => [name, { first: first.get(name) ?? 0, stable: offset }]));
    });
  }

  /**
   * Reads the offsets of many groups and topics at once, whose lag this log has read before. Offsets that cannot be
   * read are left out. It needs the right `Describe` on the groups and topics.
   */
  survey(subjects: SurveySubjects): Promise<OffsetSurvey> {
    return this.#surveyor.survey(subjects);
  }

  /**
   * Counts committed records from the offset `from` towards `to`. It stops after the first page that holds any, or after 8 MB.
   * Needs the right `Read` on the topic. Does not retry.
   * @throws CodedError `log-forbidden` · `log-unavailable`
   */
  async countRecords(of: TopicPartition, from: number, to: number): Promise<RecordCount> {
    const count = { to: from, records: 0 };
    for (const maxBytes of PAGE_BYTES) {
      if (count.to >= to || count.records > 0) break;
      const page = await this.#fetch(of, count.to, maxBytes).catch((error: unknown) => {
        throw toLogError(error);
      });
      count.records = page.records.filter(({ offset }) => offset >= count.to && offset < to).length;
      // The response has no batch if compaction has removed all remaining records. The count then ends at `to`.
      count.to = Math.min(page.next ?? to, to);
    }
    return count;
  }

  async #fetch(of: TopicPartition, from: number, maxBytes: number): Promise<FetchedPartition> {
    const [page] = await this.#cluster.callLeaders(
      [{ ...of, from, maxBytes }],
      async (connection, wanted) =>
        (await connection.fetch({ maxWaitMs: 0, maxBytes, wanted, isolation: 'read-committed' })).partitions,
      COUNT_CHANNEL,
    );
    // A broker that throttles a client answers without partitions.
    if (!page) throw new BrokerError('OTHER', partitionName(of));
    return requireSuccess(page, partitionName(of));
  }

  async #describe(group: string, request: ReturnType<typeof describeClassicGroup>): Promise<GroupMembership> {
    const answer = await this.#cluster.callCoordinator(group, async (connection) =>
      connection.supports(request.apiKey, request.apiVersion) ? connection.send(request) : undefined,
    );
    return answer ? requireGroupSuccess(this.#cluster, group, answer).membership : { state: 'absent' };
  }
}
