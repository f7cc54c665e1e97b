import { settleAll } from '@tradewind/chassis/settle-all.ts';
import { topics as names } from '@tradewind/contracts/topology.ts';
import type { Log, LogRecord, PartitionEnds } from '@tradewind/log/port.ts';
import { fold } from '../domain/fold.ts';
import { Projector } from '../messaging/projector.ts';
import type { RecordFilter } from '../messaging/record-filter.ts';
import { rebuildErrors } from '@tradewind/views/rebuild/errors.ts';
import type { Position, Projection } from '../read-model/projection.ts';

export const historyTopics: string[] = Object.values(names);

export interface CatchUpOptions {
  /** The number of records folded in one transaction. Default 2,000: more would outlive the heap's young generation. */
  batchSize?: number;
  /** The number of partitions folded at a time, so that one is read while another is written. Default 2. */
  concurrency?: number;
  /** Chooses the events to fold. Default: all. */
  filter?: RecordFilter;
  /** Aborting this signal stops the catch-up between two batches. */
  signal?: AbortSignal;
  /** Called after each batch with the number of records. The next batch waits for it; a rejection ends the catch-up. */
  onProgress?: (records: number) => Promise<void>;
}

/** The part of a partition that is still to fold. */
interface OffsetRange {
  topic: string;
  partition: number;
  from: number | undefined;
  to: number;
}

/** Folds the log into a projection, up to given positions. */
export class CatchUp {
  readonly #projection: Projection;
  readonly #log: Pick<Log, 'read' | 'ends'>;
  readonly #options: CatchUpOptions;
  readonly #projector: Projector;

  constructor(projection: Projection, log: Pick<Log, 'read' | 'ends'>, options: CatchUpOptions = {}) {
    this.#projection = projection;
    this.#log = log;
    this.#options = options;
    this.#projector = new Projector(projection, log, undefined, options.filter);
  }

  /**
   * Folds the log from one set of positions to another.
   * @param from the positions of the projection, `to` the wanted ones, which the log must reach.
   * @throws CodedError `log-too-short` · what the ports throw · the signal's reason. What was folded before that stays.
   */
  async run(from: Position[], to: Position[]): Promise<void> {
    const stands = new Map(from.map(({ topic, partition, next }) => [`${topic}/${partition}`, next]));
    const stretches = to
      .map(({ topic, partition, next }): OffsetRange => ({
        topic,
        partition,
        from: stands.get(`${topic}/${partition}`),
        to: next,
      }))
      .filter((stretch) => (stretch.from ?? 0) < stretch.to);
    const ends = await this.#ends(stretches);
    const waiting = stretches.values();
    await settleAll(
      Array.from({ length: this.#options.concurrency ?? 2 }, async () => {
        for (const stretch of waiting)
          await this.#fold(
            stretch,
            ends.get(stretch.topic)?.find(({ partition }) => partition === stretch.partition)?.first ?? 0,
          );
      }),
    );
  }

  /**
   * Reads the first and last offsets of the log's partitions, only for topics in which some range has no start offset.
   */
  async #ends(stretches: OffsetRange[]): Promise<Map<string, PartitionEnds[]>> {
    const unknown = new Set(stretches.flatMap(({ topic, from }) => (from === undefined ? [topic] : [])));
    return new Map(await Promise.all([...unknown].map(async (topic) => [topic, await this.#log.ends(topic)] as const)));
  }

  async #fold({ topic, partition, from, to }: OffsetRange, first: number): Promise<void> {
    const { batchSize = 2000, signal, onProgress } = this.#options;
    const read = async (at: number): Promise<LogRecord[]> =>
      at < to ? this.#log.read(topic, partition, at, Math.min(batchSize, to - at)) : [];
    const inside = (records: LogRecord[]): LogRecord[] => records.filter(({ offset }) => offset < to);
    let stands = from;
    let records = await read(from ?? first);
    for (let mine = inside(records), last = mine.at(-1); last; mine = inside(records), last = mine.at(-1)) {
      signal?.throwIfAborted();
      const next = last.offset + 1;
      const following = read(next);
      await Promise.all([this.#projector.project(mine), following]);
      await onProgress?.(next - (stands ?? 0));
      stands = next;
      records = await following;
    }
    if ((stands ?? 0) < to)
      await this.#beyond({ topic, partition, from: stands, to }, records.length > 0 || first >= to);
  }

  /**
   * Handles a range whose remaining records are not in the log. If the log has later records (`goesOn`), it has deleted
   * the missing ones: they are skipped, and the comparison of the generations will show the gap.
   */
  async #beyond({ topic, partition, from, to }: OffsetRange, goesOn: boolean): Promise<void> {
    if (!goesOn) throw rebuildErrors.error('log-too-short', `${topic}/${partition} does not reach to ${to}`);
    await this.#projection.apply(fold([], new Map()), { topic, partition, from, next: to });
  }
}

/** Folds the rest of the log into a projection. */
export async function catchUpWithLog(
  projection: Projection & { positions(): Promise<Position[]> },
  log: Log,
  options: CatchUpOptions = {},
): Promise<void> {
  const ends = await Promise.all(
    historyTopics.map(async (topic) =>
      (await log.ends(topic)).map(({ partition, next }) => ({ topic, partition, next })),
    ),
  );
  await new CatchUp(projection, log, options).run(await projection.positions(), ends.flat());
}
