import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Log, LogRecord, PartitionEnds } from '@tradewind/log/port.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Source } from '../source.ts';
import { sourceErrors } from './errors.ts';
import { sourceGauge } from './metrics.ts';
import { advance, digestOf, hasOtherId, lagOf, reconcile } from './progress.ts';
import type { Observed, Progress, SourceHistory, SourcePosition } from './progress.ts';

/** A partition is stored as two levels: one with its position, and one with its history. */
const levels = new TypedLevels<SourcePosition & SourceHistory>('sourcePosition', {});
const GAP_SHOWN_MS = 24 * 3_600_000;

/** Keeps a source's progress in the service's database, and checks it against the topic. */
export class ProgressTracker {
  readonly #source: Source;
  readonly #log: Log;
  readonly #context: PartContext;
  #lastGapAt = 0;

  constructor(source: Source, log: Log, context: PartContext) {
    this.#source = source;
    this.#log = log;
    this.#context = context;
  }

  /** Gives a new source all its positions in one commit. So a partition without a position was added later. */
  async begin(startOf: (ends: PartitionEnds) => number): Promise<void> {
    const { runtime, store } = this.#context;
    const { topic } = this.#source;
    const [ends, topicId] = await Promise.all([this.#log.ends(topic), this.#log.topicId?.(topic)]);
    await retryOnConflict(runtime, async () => {
      const keys = ends.flatMap(({ partition }) => this.#keysOf(partition));
      if ((await levels.readAll(store, keys)).some(({ revision }) => revision > 0)) return;
      const changes = ends.flatMap((each) => {
        const next = startOf(each);
        return this.#toChanges(each.partition, [0, 0], { position: { next, topicId }, history: { begin: next } });
      });
      await store.append([], { levels: changes });
    });
  }

  /**
   * Returns the progress in a partition, after correcting it for what the topic's owner has done.
   * @param fetchedFrom the first offset of a batch in hand. The check of a batch usually takes a single fetch.
   */
  async check(partition: number, fetchedFrom?: number): Promise<Progress> {
    const { runtime, store } = this.#context;
    const progress = await retryOnConflict(runtime, async () => {
      const { revisions, known } = await this.#read(partition);
      const last = await this.#findLast(partition, known.position);
      if (last === 'same' && fetchedFrom !== undefined) return known;
      const found = reconcile(known, { ...(await this.#observe(partition)), last, fetchedFrom }, runtime.clock.now());
      const isSame = (['next', 'topicId'] as const).every((field) => found.position[field] === known.position[field]);
      const isNewGap = found.history !== known.history;
      if (isNewGap || !isSame) await store.append([], { levels: this.#toChanges(partition, revisions, found) });
      this.#tell(found.history, isNewGap);
      return found;
    });
    if (progress === 'already-handled') throw new Error('an append without an inbox row is never a repeat');
    return progress;
  }

  /** Stores that a partition is read up to `next`, unless another process has rewound it since `checked` was read. */
  async save(partition: number, checked: SourceHistory, records: LogRecord[], next: number): Promise<void> {
    const { runtime, store } = this.#context;
    await retryOnConflict(runtime, async () => {
      const { revisions, known } = await this.#read(partition);
      if (known.history.reuse?.times !== checked.reuse?.times) return;
      await levels.write(store, revisions[0], advance(known.position, records, next), this.#keysOf(partition)[0]);
    });
  }

  /** Returns the lag and the recent gaps. The consumer group's offsets may be those of another installation. */
  async summarize(): Promise<{ lag: number; warnings: string[] }> {
    const { runtime, store } = this.#context;
    const ends = await this.#log.ends(this.#source.topic);
    const keys = ends.map(({ partition }) => this.#keysOf(partition));
    const [positions, histories] = await Promise.all([
      levels.readAll(
        store,
        keys.map(([position]) => position),
      ),
      levels.readAll(
        store,
        keys.map(([, history]) => history),
      ),
    ]);
    const topicId = this.#log.topicId && (await this.#log.topicId(this.#source.topic));
    let lag = 0;
    for (const [index, each] of ends.entries()) {
      const position = { ...positions[index]?.data };
      // A position in a topic that was replaced says nothing about the records of the new one.
      const isVoid = hasOtherId(position, topicId) && (await this.#findLast(each.partition, position)) !== 'same';
      lag += lagOf(isVoid ? {} : position, each);
    }
    const since = runtime.clock.now() - GAP_SHOWN_MS;
    return {
      lag,
      warnings: histories.flatMap(({ data: { gap } }) => (gap && gap.at > since ? this.#describe(gap.text) : [])),
    };
  }

  async #findLast(partition: number, { last }: SourcePosition): Promise<Observed['last']> {
    if (!last) return 'absent';
    const place = [this.#source.topic, partition, last.offset, 1] as const;
    const [record] = await (this.#log.readForeign?.(...place) ?? this.#log.read(...place));
    if (record?.offset !== last.offset) return 'absent';
    return digestOf(record) === last.digest ? 'same' : 'other';
  }

  async #observe(partition: number): Promise<Omit<Observed, 'last'>> {
    const { topic } = this.#source;
    const ends = (await this.#log.ends(topic)).find((each) => each.partition === partition);
    if (!ends) throw sourceErrors.error('source-unavailable', `the topic ${topic} has no partition ${partition}`);
    // The id is read last, so that a topic which is replaced in between does not pass for a truncated one.
    return { ...ends, topicId: await this.#log.topicId?.(topic) };
  }

  #tell({ gap }: SourceHistory, isNew: boolean): void {
    if (!gap) return;
    const { logger, metrics } = this.#context.runtime;
    if (isNew) logger.error({ code: 'source-gap' }, this.#describe(gap.text));
    this.#lastGapAt = Math.max(this.#lastGapAt, gap.at);
    sourceGauge(metrics, 'gap', this.#source.group).set(this.#lastGapAt / 1000);
  }

  #describe(gap: string): string {
    return `The source ${this.#source.name} may have missed records of the topic ${this.#source.topic}: ${gap}.`;
  }

  async #read(partition: number): Promise<{ revisions: [number, number]; known: Progress }> {
    const { absent } = levels;
    const [position = absent, history = absent] = await levels.readAll(this.#context.store, this.#keysOf(partition));
    return {
      revisions: [position.revision, history.revision],
      known: { position: position.data, history: history.data },
    };
  }

  #toChanges(partition: number, revisions: [number, number], { position, history }: Progress) {
    const keys = this.#keysOf(partition);
    return [levels.toChange(revisions[0], position, keys[0]), levels.toChange(revisions[1], history, keys[1])];
  }

  #keysOf(partition: number): [position: string, history: string] {
    const key = `${this.#source.group}:${this.#source.topic}:${partition}`;
    return [key, `${key}:history`];
  }
}
