import { inBatchSpans, type MessagingOperation } from '@tradewind/chassis/message-spans.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { noTracer } from '@tradewind/chassis/tracer.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { viewErrors } from '../errors.ts';
import { BATCH_SIZE, type RunningView } from '../running-view.ts';
import { partitionName } from '../store/port.ts';
import { foldOrPark } from './fold-or-park.ts';
import { startSweep, type Sweepable } from './sweep.ts';
import { GenerationWriter } from './writer.ts';

/** A commit costs about the same for one record as for twenty, so under steady traffic they are this far apart. */
const GATHER_MS = 50;

/** Folds the log into the live generation as a member of the view's group, and redrives parked records on request. */
export async function startConsumer(running: RunningView): Promise<Stoppable> {
  const { view, log, parking, staleness, runtime } = running;
  const { group } = parking;
  const consumer = new LiveConsumer(running);
  const describe = ({ topic }: LogRecord): MessagingOperation => ({
    type: 'process',
    system: log.features.adapter,
    destination: topic,
    group,
  });
  const reading = await log.subscribe(
    {
      group,
      topics: [...view.fold.topics],
      maxBatchSize: BATCH_SIZE,
      gatherMs: GATHER_MS,
      waiters: running.arrivals.waiters,
      loadPosition: async (topic, partition) => (await openLive(running)).positionOf({ topic, partition }),
    },
    (records) =>
      staleness.track(records, () =>
        inBatchSpans(runtime.tracer ?? noTracer, records, describe, () => consumer.handle(records)),
      ),
  );
  staleness.subscription = reading;
  const redriver = startRedriver({ parking, ...runtime, unread: 'skip', handle: (record) => redrive(running, record) });
  const sweep = startSweep(running, keptEventsOf(running));
  return {
    async stop() {
      await sweep.stop();
      await redriver.stop();
      await reading.stop();
    },
  };
}

function keptEventsOf({ view, store, catalogues }: RunningView): Sweepable {
  const live = async () => (await catalogues.own()).live ?? '';
  return {
    topics: view.fold.topics,
    hasKept: async (before) => store.hasKept(await live(), before),
    dropKept: async (before) => store.dropKept(await live(), before),
    positions: async () => store.positions(await live()),
  };
}

/**
 * Folds log records into a view's live generation. The offsets stored with the generation decide which record is next,
 * not the offsets from which the log delivers.
 */
export class LiveConsumer {
  readonly #running: RunningView;
  /** The writer of all partitions, reused as long as its batches succeed. */
  #writer: GenerationWriter | undefined;
  /** The batches that wait for the next shared commit. */
  #next: { batches: LogRecord[][]; written: Promise<boolean> } | undefined;
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(running: RunningView) {
    this.#running = running;
  }

  /** Folds consecutive records of one partition. It rejects only on an outage: a bad record is parked instead. */
  async handle(batch: LogRecord[]): Promise<void> {
    // Otherwise a record of a type that the view does not read would split the batch into three commits.
    await this.#running.parking.refreshFor(batch);
    if (this.#continues(batch) && (await this.#share(batch))) return;
    try {
      await this.#take(batch);
    } catch (error) {
      // After a rebalance or a switch of generations, the second try finds the new state.
      if (!viewErrors.is(error, 'view-overtaken')) throw error;
      await this.#take(batch);
    }
  }

  /** Whether a batch begins where the writer stands, and has no record of a parked key. */
  #continues(batch: LogRecord[]): boolean {
    const [first] = batch;
    return !!first && this.#writer?.positionOf(first) === first.offset && this.#running.parking.canHandleAll(batch);
  }

  /**
   * Commits a batch together with those of other partitions.
   * @returns false if that has not folded them all. Each partition then goes on by itself, and holds up no other.
   */
  #share(batch: LogRecord[]): Promise<boolean> {
    if (!this.#next) {
      const batches: LogRecord[][] = [];
      const written = this.#lastWrite.then(() => this.#writeTogether(batches));
      [this.#next, this.#lastWrite] = [{ batches, written }, written];
    }
    this.#next.batches.push(batch);
    return this.#next.written;
  }

  async #writeTogether(batches: LogRecord[][]): Promise<boolean> {
    this.#next = undefined;
    const [writer, records] = [this.#writer, batches.flat()];
    if (!writer || !batches.every((batch) => this.#continues(batch))) return false;
    try {
      return (await writer.write(records)).count === records.length;
    } catch {
      // The error comes again when each partition tries by itself.
      this.#discard(writer);
      return false;
    }
  }

  /** Folds a batch. It skips the records that the generation already has, and first reads any that it has missed. */
  async #take(batch: LogRecord[]): Promise<void> {
    const [first] = batch;
    if (!first) return;
    const { log, parking } = this.#running;
    const writer = await this.#writerFor(first);
    try {
      while (writer.positionOf(first) < first.offset) {
        const read = await log.read(first.topic, first.partition, writer.positionOf(first), BATCH_SIZE);
        const missing = read.filter(({ offset }) => offset < first.offset);
        if (missing.length === 0) break;
        await foldOrPark(missing, writer, parking);
      }
      const fresh = batch.filter(({ offset }) => offset >= writer.positionOf(first));
      await foldOrPark(fresh, writer, parking);
    } catch (error) {
      this.#discard(writer);
      throw error;
    }
  }

  /**
   * Gets a writer that knows a partition's stored offset. The parking lot is read after that offset, since another writer
   * may have parked records while advancing it.
   */
  async #writerFor(first: LogRecord): Promise<GenerationWriter> {
    if (this.#writer?.positionOf(first) === first.offset) return this.#writer;
    const opened = await openLive(this.#running);
    await this.#running.parking.refresh();
    return (this.#writer = this.#writer?.learnFrom(opened, first) ?? opened);
  }

  #discard(writer: GenerationWriter): void {
    if (this.#writer === writer) this.#writer = undefined;
  }
}

/**
 * Folds a record that was parked. It throws `view-behind` until the view's stored offset is past the record, so that
 * the record cannot overtake an earlier one.
 */
async function redrive(running: RunningView, record: LogRecord): Promise<void> {
  const writer = await openLive(running);
  if (writer.positionOf(record) <= record.offset)
    throw viewErrors.error('view-behind', `the view has yet to go past ${partitionName(record)}@${record.offset}`);
  await writer.writeAll([record]);
}

async function openLive(running: RunningView): Promise<GenerationWriter> {
  const { live } = await running.catalogues.own();
  if (live === undefined) throw viewErrors.error('view-rebuilding');
  return GenerationWriter.open(running, { generation: live, isLive: true });
}
