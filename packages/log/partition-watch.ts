import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import { settleAll } from '@tradewind/chassis/settle-all.ts';
import { Gauge, type Registry } from 'prom-client';
import type { Log } from './port.ts';

const WATCH_EVERY_MS = 30_000;

export interface PartitionWatchOptions {
  log: Pick<Log, 'ends' | 'publish'>;
  clock: Clock;
  logger: Logger;
  metrics: Registry;
  topics: string[];
  /**
   * The topic that this process writes. `pin` permanently stores the topic's partition count unless one is stored
   * already, and returns the stored count.
   */
  written?: { topic: string; pin(partitions: number): Promise<number> } | undefined;
}

/**
 * Reports a topic whose partition count has changed, and keeps publishing by the original count. A key's partition
 * follows from the count, so with a new count a key's next message could be read before its previous one.
 */
export class PartitionWatch {
  readonly #options: PartitionWatchOptions;
  readonly #actual = new Map<string, number>();
  /** The expected partition count by topic: the stored one for the written topic, the first one seen for the others. */
  readonly #expected = new Map<string, number>();
  #job: RunningJob | undefined;

  constructor(options: PartitionWatchOptions) {
    this.#options = options;
    this.#show('log_topic_partitions', 'Partitions that a topic of the log has.', this.#actual);
    this.#show(
      'log_topic_partitions_expected',
      'Partitions over which this service spreads the keys of its own topic; for another topic, those at the start of this process.',
      this.#expected,
    );
  }

  start(): void {
    const { topics, clock, logger } = this.#options;
    this.#job = startJob(clock, {
      everyMs: WATCH_EVERY_MS,
      run: () => settleAll(topics.map((topic) => this.#count(topic))),
      onError: (err) => logger.debug({ err }, 'the partitions of a topic cannot be counted'),
    });
  }

  async stop(): Promise<void> {
    this.#job?.cancel();
  }

  /** Publishes with keys spread over the topic's original number of partitions, even if it has more by now. */
  readonly publish: Log['publish'] = async (topic, messages) => {
    if (!this.#expected.has(topic)) await this.#count(topic);
    return this.#options.log.publish(topic, messages, { partitions: this.#expected.get(topic) });
  };

  async #count(topic: string): Promise<void> {
    const { log, written, logger } = this.#options;
    const writes = written?.topic === topic;
    const { length: partitions } = await log.ends(topic);
    if (partitions === 0) return; // Another release has yet to create this topic.
    const expected = this.#expected.get(topic) ?? (writes ? await written.pin(partitions) : partitions);
    const isNews = partitions !== expected && partitions !== this.#actual.get(topic);
    this.#expected.set(topic, expected);
    this.#actual.set(topic, partitions);
    if (isNews) logger.error({ topic, partitions, expected }, describeChange({ writes, grown: partitions > expected }));
  }

  #show(name: string, help: string, byTopic: ReadonlyMap<string, number>): void {
    new Gauge({
      name,
      help,
      labelNames: ['topic'],
      registers: [this.#options.metrics],
      collect() {
        for (const [topic, partitions] of byTopic) this.set({ topic }, partitions);
      },
    });
  }
}

function describeChange({ writes, grown }: { writes: boolean; grown: boolean }): string {
  if (!writes) return 'the number of partitions of a topic that this service reads has changed';
  return grown
    ? 'the topic has more partitions than before: the new ones stay empty, so that keys keep their order'
    : 'the topic has fewer partitions than before: events wait in the outbox until it has as many again';
}
