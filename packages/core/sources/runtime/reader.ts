import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { shareRead } from '@tradewind/chassis/share-read.ts';
import { measureConsumers } from '@tradewind/log/metrics.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import type { PartContext } from '../../parts/part.ts';
import { SourceConsumer, type ConsumedSource } from './consumer.ts';
import { measureReach, sourceGauge } from './metrics.ts';

const RETRY_AFTER_MS = 2_000;
const CHECK_TOPIC_EVERY_MS = 10_000;
/** How long a question for the lag waits for the brokers. */
const LAG_WITHIN_MS = 2_000;

/** The lag of a source, or why it does not read. */
export type SourceStatus = { lag: number; warnings?: string[] } | { fault: string };

type Reading = ConsumedSource & { hasCluster: boolean };

/** Reads the topic of a source. The service starts and is ready without it, so that another team's outage stays theirs. */
export class SourceReader {
  readonly #source: Reading;
  readonly #context: PartContext;
  #consumer: SourceConsumer | undefined;
  /** Ends the current subscription. */
  #interrupt: () => void = () => undefined;
  #log: Log | undefined;
  #fault: string | undefined = 'it is still connecting';

  constructor(source: Reading, context: PartContext) {
    this.#source = source;
    this.#context = context;
    const { metrics, clock } = context.runtime;
    for (const kind of ['subscribed', 'gap'] as const) sourceGauge(metrics, kind, source.group).set(0);
    const reaches = async () => !this.#fault && (await this.#log?.ends(source.topic)) !== undefined;
    measureReach(metrics, source.group, shareRead(clock, reaches));
  }

  start(handle: (batch: LogRecord[]) => Promise<void>): Stoppable {
    const stopping = new AbortController();
    const subscribing = this.#keepSubscribing(handle, stopping.signal);
    return {
      stop: async () => {
        stopping.abort();
        this.#interrupt();
        await subscribing;
        if (this.#isElsewhere) await this.#log?.close();
        this.#log = undefined;
        this.#consumer = undefined;
      },
    };
  }

  async status(): Promise<SourceStatus> {
    if (!this.#consumer || this.#fault) return { fault: this.#fault ?? 'it has stopped' };
    const { promise, resolve } = Promise.withResolvers<SourceStatus>();
    const cancel = this.#context.runtime.clock.after(LAG_WITHIN_MS, () =>
      resolve({ fault: 'its brokers do not answer' }),
    );
    this.#consumer.status().then(resolve, (error: unknown) => resolve({ fault: errorMessage(error) }));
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
        const interrupted = new Promise<void>((resolve) => (this.#interrupt = resolve));
        const subscription = await this.#subscribe(handle);
        this.#fault = undefined;
        sourceGauge(runtime.metrics, 'subscribed', this.#source.group).set(1);
        await interrupted;
        await subscription.stop();
      } catch (error) {
        this.#noteFault(errorMessage(error));
      }
    }
    return undefined;
  }

  async #subscribe(handle: (batch: LogRecord[]) => Promise<void>): Promise<Stoppable> {
    const { topic } = this.#source;
    const log = (this.#log ??= await this.#open());
    // In a simulation no other team creates the topic.
    if (log.features.adapter === 'memory') await log.ensureTopics([{ name: topic, partitions: PARTITIONS }]);
    this.#consumer ??= new SourceConsumer(this.#source, log, this.#context, {
      handle,
      onRewound: () => this.#interrupt(),
    });
    if (!log.topicId) return this.#consumer.subscribe();
    // The ends are read first, since their error says plainly that a topic is missing.
    await log.ends(topic);
    const topicId = await log.topicId(topic);
    const subscription = await this.#consumer.subscribe();
    const watching = new AbortController();
    void this.#watchTopic(log, topicId, watching.signal);
    return {
      stop: () => {
        watching.abort();
        return subscription.stop();
      },
    };
  }

  /** Ends the subscription when its topic is replaced. No fetch reveals a new topic that is as long as the old one. */
  async #watchTopic(log: Log, topicId: string | undefined, signal: AbortSignal): Promise<void> {
    const pause = () => this.#context.runtime.clock.sleep(CHECK_TOPIC_EVERY_MS, signal);
    for (await pause(); !signal.aborted; await pause()) {
      const current = await log.topicId?.(this.#source.topic).catch(() => topicId);
      if (current !== topicId && !signal.aborted) return this.#interrupt();
    }
  }

  async #open(): Promise<Log> {
    const { openKafka, log, runtime } = this.#context;
    const other = this.#isElsewhere && (await openKafka?.(this.#source.name));
    return other ? { ...other, subscribe: measureConsumers(other, runtime) } : log;
  }

  #noteFault(fault: string): undefined {
    const { name, topic } = this.#source;
    const line = `the source ${name} does not read the topic ${topic}: ${fault}`;
    if (fault !== this.#fault) this.#context.runtime.logger.warn({ code: 'source-unavailable' }, line);
    this.#fault = fault;
  }
}
