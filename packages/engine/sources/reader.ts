import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import type { Source } from '@tradewind/declaration/sources/source.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { measureConsumers } from '@tradewind/log/metrics.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import { Gauge } from 'prom-client';

const RETRY_AFTER_MS = 2_000;
/** How long a question for the lag waits for the brokers. */
const LAG_WITHIN_MS = 2_000;

/** The next offset that a source reads in one partition. */
type SourcePosition = { next?: number };
const positions = new TypedLevels<SourcePosition>('sourcePosition', {});

/** The lag of a source, or why it does not read. */
export type SourceStatus = { lag: number } | { fault: string };

type Reading = Source & { hasCluster: boolean; from: 'beginning' | 'end' | undefined };

/** Reads the topic of a source. The service starts and is ready without it, so that another team's outage stays theirs. */
export class SourceReader {
  readonly #source: Reading;
  readonly #context: PartContext;
  readonly #subscribed: Gauge.Internal<string>;
  #log: Log | undefined;
  #fault: string | undefined = 'it is still connecting';

  constructor(source: Reading, context: PartContext) {
    this.#source = source;
    this.#context = context;
    const { metrics } = context.runtime;
    const name = 'source_subscribed';
    const help = 'Whether a source has reached its topic since the start of this process: 1 or 0.';
    const known = metrics.getSingleMetric(name) as Gauge | undefined;
    const gauge = known ?? new Gauge({ name, help, labelNames: ['group'], registers: [metrics] });
    this.#subscribed = gauge.labels(source.group);
    this.#subscribed.set(0);
  }

  start(handle: (batch: LogRecord[]) => Promise<void>): Stoppable {
    const stopping = new AbortController();
    const subscribing = this.#keepSubscribing(handle, stopping.signal);
    return {
      stop: async () => {
        stopping.abort();
        await (await subscribing)?.stop();
        if (this.#isElsewhere) await this.#log?.close();
        this.#log = undefined;
      },
    };
  }

  async status(): Promise<SourceStatus> {
    const { group, topic } = this.#source;
    if (!this.#log || this.#fault) return { fault: this.#fault ?? 'it has stopped' };
    const { promise, resolve } = Promise.withResolvers<SourceStatus>();
    const cancel = this.#context.runtime.clock.after(LAG_WITHIN_MS, () =>
      resolve({ fault: 'its brokers do not answer' }),
    );
    totalLag(this.#log, group, [topic]).then(
      (lag) => resolve({ lag }),
      (error: unknown) => resolve({ fault: errorMessage(error) }),
    );
    return promise.finally(cancel);
  }

  get #isElsewhere(): boolean {
    return this.#source.hasCluster && this.#context.openKafka !== undefined;
  }

  async #keepSubscribing(handle: (batch: LogRecord[]) => Promise<void>, signal: AbortSignal) {
    const { runtime, log } = this.#context;
    if (!this.#isElsewhere && log.features.adapter === 'postgres')
      return this.#noteFault(`${this.#source.brokersVariable} is not set, and the system has no Kafka of its own`);
    for (; !signal.aborted; await runtime.clock.sleep(RETRY_AFTER_MS, signal)) {
      try {
        const subscription = await this.#subscribe(handle);
        this.#fault = undefined;
        this.#subscribed.set(1);
        return subscription;
      } catch (error) {
        this.#noteFault(errorMessage(error));
      }
    }
    return undefined;
  }

  async #subscribe(handle: (batch: LogRecord[]) => Promise<void>): Promise<Stoppable> {
    const { group, topic, from } = this.#source;
    const log = (this.#log ??= await this.#open());
    // In a simulation no other team creates the topic.
    if (log.features.adapter === 'memory') await log.ensureTopics([{ name: topic, partitions: PARTITIONS }]);
    const loadPosition = (_: string, partition: number) => this.#findPosition(log, partition);
    return log.subscribe({ group, topics: [topic], from, isForeign: true, loadPosition }, async (batch) => {
      await handle(batch);
      const last = batch.at(-1);
      if (last) await this.#savePosition(last.partition, last.offset + 1);
    });
  }

  async #open(): Promise<Log> {
    const { openKafka, log, runtime } = this.#context;
    const other = this.#isElsewhere && (await openKafka?.(this.#source.name));
    return other ? { ...other, subscribe: measureConsumers(other, runtime) } : log;
  }

  /**
   * Returns the earlier of two positions: that in the service's database, which a restore takes back with the effects, and
   * that of the consumer group, which an operator or a new cluster takes back. Receipts make reading again harmless.
   */
  async #findPosition(log: Log, partition: number): Promise<number> {
    const { group, topic, from } = this.#source;
    const [{ data }, lags, ends] = await Promise.all([
      positions.read(this.#context.store, this.#keyOf(partition)),
      log.lag(group),
      log.ends(topic),
    ]);
    const { first = 0, next = 0 } = { ...ends.find((each) => each.partition === partition) };
    const { committed = first } = { ...lags.find((each) => each.topic === topic && each.partition === partition) };
    // A position beyond the end belongs to an earlier topic of this name.
    if (data.next !== undefined) return data.next > next ? first : Math.min(data.next, committed);
    const begin = from === 'end' ? committed : first;
    await this.#savePosition(partition, begin);
    return begin;
  }

  async #savePosition(partition: number, next: number): Promise<void> {
    const { runtime, store } = this.#context;
    await retryOnConflict(runtime, () => positions.replace(store, { next }, this.#keyOf(partition)));
  }

  #keyOf(partition: number): string {
    return `${this.#source.group}:${this.#source.topic}:${partition}`;
  }

  #noteFault(fault: string): undefined {
    const { name, topic } = this.#source;
    const line = `the source ${name} does not read the topic ${topic}: ${fault}`;
    if (fault !== this.#fault) this.#context.runtime.logger.warn({ code: 'source-unavailable' }, line);
    this.#fault = fault;
  }
}
