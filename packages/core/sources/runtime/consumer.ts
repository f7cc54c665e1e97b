import { hash } from 'node:crypto';
import type { Log, LogRecord, SubscribeOptions, Subscription } from '@tradewind/log/port.ts';
import { lagIn } from '@tradewind/log/total-lag.ts';
import { toVariable } from '@tradewind/messages/names.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Source } from '../source.ts';
import { sourceErrors } from './errors.ts';
import { distinguish } from './progress.ts';
import { ProgressTracker } from './tracker.ts';

/** `kafkaGroup` is the group's name on the brokers. The database knows a source only by `group`. */
export type ConsumedSource = Source & { kafkaGroup: string; from: 'beginning' | 'end' | undefined };

interface Handlers {
  handle(batch: LogRecord[]): Promise<void>;
  /** Called when a partition must be read from an earlier offset, which takes a new subscription. */
  onRewound(): void;
}

/** Consumes the topic of a source from the positions in the service's database. */
export class SourceConsumer {
  readonly #source: ConsumedSource;
  readonly #log: Log;
  readonly #context: PartContext;
  readonly #handlers: Handlers;
  readonly #tracker: ProgressTracker;
  readonly #options: SubscribeOptions;
  /** How often each partition had reused its offsets when this process took it up. */
  readonly #reuses = new Map<number, number | undefined>();
  #isShared = false;

  constructor(source: ConsumedSource, log: Log, context: PartContext, handlers: Handlers) {
    this.#source = source;
    this.#log = log;
    this.#context = context;
    this.#handlers = handlers;
    this.#tracker = new ProgressTracker(source, log, context);
    const { continuity } = context;
    this.#options = {
      group: source.kafkaGroup,
      topics: [source.topic],
      from: source.from,
      isForeign: true,
      loadPosition: (_, partition) => this.#loadPosition(partition),
      skip: (_, partition, next) => this.#take(partition, [], next),
      installation: continuity && {
        // A clone has all that is stored in a database, but not the run of its server.
        identify: async () => hash('sha256', (await continuity.identify()).run).slice(0, 16),
        onShared: (isShared) => this.#noteShared(isShared),
      },
    };
  }

  async subscribe(): Promise<Subscription> {
    const committed = await this.#readCommitted();
    await this.#tracker.begin(({ partition, first, next }) =>
      this.#source.from === 'end' ? Math.max(first, Math.min(committed.get(partition) ?? next, next)) : first,
    );
    return this.#log.subscribe(this.#options, async (batch) => {
      const last = batch.at(-1);
      if (last) await this.#take(last.partition, batch, last.offset + 1);
    });
  }

  async status(): Promise<{ lag: number; warnings?: string[] }> {
    const { lag, warnings } = await this.#tracker.summarize();
    if (this.#isShared) warnings.push(this.#describeSharing());
    return { lag, ...(warnings.length > 0 && { warnings }) };
  }

  /**
   * Returns the earlier of two positions: that in the service's database, which a restore takes back with the effects, and
   * that of the consumer group, which an operator takes back. Receipts make reading again harmless.
   */
  async #loadPosition(partition: number): Promise<number> {
    const { position, history } = await this.#tracker.check(partition);
    const { next = 0 } = position;
    this.#reuses.set(partition, history.reuse?.times);
    return this.#isShared ? next : Math.min(next, (await this.#readCommitted()).get(partition) ?? next);
  }

  async #take(partition: number, batch: LogRecord[], next: number): Promise<void> {
    const { history } = await this.#tracker.check(partition, batch[0]?.offset ?? next);
    if (history.reuse?.times !== this.#reuses.get(partition)) {
      this.#handlers.onRewound();
      throw sourceErrors.error('source-gap', `partition ${partition} is read again`);
    }
    if (batch.length > 0) await this.#handlers.handle(batch.map((record) => distinguish(record, history)));
    await this.#tracker.save(partition, history, batch, next);
  }

  async #readCommitted(): Promise<Map<number, number>> {
    const lags = await lagIn(this.#log, this.#source.kafkaGroup, [this.#source.topic]);
    return new Map(lags.map(({ partition, committed }) => [partition, committed]));
  }

  #noteShared(isShared: boolean): void {
    if (isShared && !this.#isShared) this.#context.runtime.logger.warn({}, this.#describeSharing());
    this.#isShared = isShared;
  }

  #describeSharing(): string {
    const { name, kafkaGroup } = this.#source;
    return `The source ${name} shares the group ${kafkaGroup} with an installation on another database. Each reads all records, but Kafka's lag mixes them: set ${toVariable(name, 'KAFKA_GROUP')} in one of them.`;
  }
}
