import { requireAcceptedCount } from '../partition-count.ts';
import { logErrors, type TopicSpec } from '../port.ts';
import type { TopicPartition } from '../group/store.ts';
import type { LogDatabase } from './database.ts';

export interface StoredTopic {
  id: number;
  name: string;
  /** The database id of each partition, indexed by partition number. */
  partitionIds: number[];
}

const CREATE = {
  name: 'log-create-topic',
  text: `
  with topic as (
    insert into log.topics (name, partitions, retention_ms) select $1, $2, $3
      where not exists (select 1 from log.topics where name = $1) on conflict (name) do nothing returning topic_id, partitions)
  insert into log.partitions (topic_id, partition) select topic_id, generate_series(0, partitions - 1) from topic`,
};
const SET_RETENTION = {
  name: 'log-set-retention',
  text: `
  update log.topics set retention_ms = $3 where name = $1 and partitions = $2 and retention_ms is distinct from $3`,
};
const FIND = {
  name: 'log-find-topics',
  text: `
  select topic_id, name, array_agg(partition_id order by partition) from log.topics join log.partitions using (topic_id)
  where name = any ($1) or topic_id = any ($2) group by topic_id`,
};
const FIND_PARTITIONS = {
  name: 'log-find-partitions',
  text: `select distinct topic_id from log.partitions where partition_id = any ($1)`,
};

/** Topics and their partitions, cached without expiry: neither is ever deleted or changed. */
export class TopicCache {
  readonly #database: LogDatabase;
  readonly #byName = new Map<string, StoredTopic>();
  readonly #byId = new Map<number, StoredTopic>();
  readonly #partitions = new Map<number, TopicPartition>();

  constructor(database: LogDatabase) {
    this.#database = database;
  }

  /**
   * Creates the topics that do not exist.
   * @throws CodedError `topic-differs`
   */
  async ensure(specs: TopicSpec[]): Promise<void> {
    for (const spec of specs) {
      const { name, partitions, retentionMs = null } = spec;
      await this.#database.rows(CREATE, [name, partitions, retentionMs]);
      const { length } = (await this.find(name)).partitionIds;
      requireAcceptedCount(spec, length);
      await this.#database.rows(SET_RETENTION, [name, length, retentionMs]);
    }
  }

  /**
   * Looks up a topic.
   * @throws CodedError `topic-unknown`
   */
  async find(name: string): Promise<StoredTopic> {
    if (!this.#byName.has(name)) await this.#find([name], []);
    const topic = this.#byName.get(name);
    if (!topic) throw logErrors.error('topic-unknown', `topic ${name} was never created`);
    return topic;
  }

  async findAll(names: string[]): Promise<StoredTopic[]> {
    return Promise.all(names.map((name) => this.find(name)));
  }

  /**
   * Looks up a partition's database id.
   * @throws CodedError `topic-unknown`
   */
  async partitionId({ topic, partition }: TopicPartition): Promise<number> {
    const id = (await this.find(topic)).partitionIds[partition];
    if (id === undefined) throw logErrors.error('topic-unknown', `topic ${topic} has no partition ${partition}`);
    return id;
  }

  /** Loads topics that other clients created, so that `topicName` and `partition` find them. */
  async load(topicIds: number[], partitionIds: number[]): Promise<void> {
    const strange = partitionIds.filter((id) => !this.#partitions.has(id));
    const owners = strange.length > 0 ? await this.#database.rows(FIND_PARTITIONS, [strange]) : [];
    const ids = [...topicIds, ...owners.map(([id]) => id as number)].filter((id) => !this.#byId.has(id));
    if (ids.length > 0) await this.#find([], ids);
  }

  topicName(id: number): string {
    return requireLoaded(this.#byId.get(id)).name;
  }

  partition(id: number): TopicPartition {
    return requireLoaded(this.#partitions.get(id));
  }

  async #find(names: string[], ids: number[]): Promise<void> {
    for (const [id, name, partitionIds] of (await this.#database.rows(FIND, [names, ids])) as [
      number,
      string,
      number[],
    ][]) {
      const topic = { id, name, partitionIds };
      this.#byName.set(name, topic);
      this.#byId.set(id, topic);
      for (const [partition, partitionId] of partitionIds.entries())
        this.#partitions.set(partitionId, { topic: name, partition });
    }
  }
}

function requireLoaded<T>(value: T | undefined): T {
  if (value === undefined) throw logErrors.error('topic-unknown', 'not looked up');
  return value;
}
