import { recordName } from '@tradewind/log/parking/parking-cache.ts';
import type { ExcludedRecord, ParkingLot } from '@tradewind/log/parking/port.ts';
import type { LogRecord, PartitionEnds } from '@tradewind/log/port.ts';
import { isUnreadable, refuseUnreadable } from '@tradewind/log/unreadable.ts';
import { firstHistory } from '../../parts/code/history.ts';
import type { FindTombstones } from '../../retention/expires-with.ts';
import { isHistory } from '../../retention/history.ts';
import { foldOrPark } from '../consumer/fold-or-park.ts';
import { GenerationWriter } from '../consumer/writer.ts';
import { indexNamesOf } from '../indexes/indexes.ts';
import { BATCH_SIZE, type RunningView } from '../running-view.ts';
import { partitionName, type Position } from '../store/port.ts';
import { BuildInterrupted, type Attempt } from './attempt.ts';
import { endsOfLog, type Follower } from './catch-up.ts';
import { codeOf } from './changed-code.ts';
import { compareRows, type Comparison } from './compare.ts';
import { rebuildErrors } from './errors.ts';
import { findShrinking, withoutExpired, silenceExpired } from './expired-rows.ts';
import { noteLack, prepareCandidate, switchOver, type Generations } from './generations.ts';
import { HistoryReader, listDroppedIds } from './history-reader.ts';
import { BUILT_WITHOUT, warnOfGaps, wouldLackEvents } from './lost-events.ts';
import { readByTime } from './read-by-time.ts';

/** The most catch-up rounds in which the candidate tries to get within one batch of its target before the switch. */
const MAX_ROUNDS = 10;

type Change = (to: (is: Generations) => Generations) => Promise<Generations>;

/** Brings a view's candidate generation up to date and makes it live, for the process that holds the lease. */
export class Build {
  readonly #running: RunningView;
  readonly #attempt: Attempt<Comparison>;
  /** Stores a change together with the progress. */
  readonly #change: Change;
  readonly #history: HistoryReader | undefined;

  /** @param change stores a change if this process is still the builder. */
  constructor(running: RunningView, attempt: Attempt<Comparison>, change: Change) {
    this.#running = { ...running, onFolded: undefined };
    this.#attempt = attempt;
    this.#history = running.expiries && new HistoryReader(running.log, running.view.fold.topics);
    this.#change = (to) => change((is) => to({ ...is, rebuild: attempt.withProgress(is.rebuild) }));
  }

  /**
   * Runs the build.
   * @throws BuildInterrupted · CodedError `log-too-short` · `nothing-retired` · the error of a record that cannot be
   * folded · the ports' errors
   */
  async run(is: Generations): Promise<Generations['rebuild']> {
    return (await (is.live === undefined ? this.#buildFirst(is) : this.#rebuild(is, is.live))).rebuild;
  }

  /** Builds the first generation of a version from the log, and parks records as a consumer does. */
  async #buildFirst(is: Generations): Promise<Generations> {
    const { view, log, parking, runtime, expiries } = this.#running;
    const shrinking = expiries && !is.rebuild.acceptDifferences && (await findShrinking(expiries, view.fold.folds));
    if (shrinking) throw rebuildErrors.error('rebuild-differs', shrinking);
    if (is.candidate === undefined || is.rebuild.from === 'scratch') await clearParked(parking.lot, parking.group);
    const { writer } = await this.#prepare();
    await parking.refresh();
    const follower = this.#follower(writer, (records) => foldOrPark(records, writer, parking));
    let hasDropped = false;
    const noteEnds = (ends: PartitionEnds[]) => (hasDropped ||= ends.some(({ first }) => first > 0));
    await this.#approach(async () => this.#attempt.follow(follower, await endsOfLog(log, view.fold.topics, noteEnds)));
    const lacks = hasDropped && (await this.#warnIfLacking());
    return this.#change((it) =>
      this.#switch(noteLack(it, lacks), { ...it.rebuild, state: 'done', endedAt: runtime.clock.now() }),
    );
  }

  /** Builds a new generation up to the live generation's log offsets, skipping the records that that one skipped. */
  async #rebuild(before: Generations, live: string): Promise<Generations> {
    const { store } = this.#running;
    const { writer, candidate } = await this.#prepare();
    const isWhole = candidate in (before.lacksEvents ?? {}) && (await this.#isWholeAgain(before, candidate, writer));
    const followLive = async () => this.#replay(writer, await store.positions(live));
    if (before.skipped?.generation === candidate) await this.#foldSkipped(writer, before.skipped.from);
    await this.#approach(followLive);
    const comparison = await this.#withLeftOut(await this.#compare(writer, { live, candidate }));
    await this.#attempt.checkNoRedrive();
    const judge = (is: Generations) => this.#attempt.judge(is.rebuild, comparison);
    const judged = await this.#change((is) => (judge(is).state === 'done' ? is : { ...is, rebuild: judge(is) }));
    if (judged.rebuild.state === 'differs') return judged;
    const lacks = comparison.equal ? undefined : !isWhole && (await this.#warnIfLacking());
    await this.#approach(followLive);
    await this.#change((is) => ({ ...is, builder: is.builder && { ...is.builder, sealed: true } }));
    await followLive();
    const skipped = { generation: live, from: firstParkedOf(await this.#listAside()) };
    await this.#attempt.checkNoRedrive();
    return this.#change((is) => ({ ...this.#switch(noteLack(is, lacks), judge(is)), skipped }));
  }

  /**
   * Gives a generation that comes back the records which were redriven while it was retired. It reads them again with those
   * around them, which the versions of their streams show to be duplicates.
   */
  async #foldSkipped(writer: GenerationWriter, from: Position[]): Promise<void> {
    const ranges = from.map(({ next, ...place }) => ({ ...place, from: next, to: writer.positionOf(place) }));
    const write = await this.#writingUnparked(writer);
    for await (const records of readByTime(this.#running.log, ranges, BATCH_SIZE)) {
      await write(records);
      await this.#attempt.reportIfDue();
    }
  }

  async #withLeftOut(comparison: Comparison): Promise<Comparison> {
    const { length: leftOut } = await this.#listAside();
    return leftOut > 0 ? { ...comparison, leftOut } : comparison;
  }

  #listAside(): Promise<ExcludedRecord[]> {
    const { lot, group } = this.#running.parking;
    return lot.aside(group);
  }

  async #warnIfLacking(): Promise<boolean> {
    const { view, runtime } = this.#running;
    const lacks = await wouldLackEvents(this.#running, view.fold.folds);
    if (lacks) warnOfGaps(runtime.logger, `the view ${view.name}`, [BUILT_WITHOUT]);
    return lacks;
  }

  /** A generation that was whole when it was retired is so again, if the log still has all that it has missed since. */
  async #isWholeAgain({ lacksEvents }: Generations, candidate: string, writer: GenerationWriter): Promise<boolean> {
    if (lacksEvents?.[candidate] !== false) return false;
    const { log, view } = this.#running;
    for (const topic of view.fold.topics)
      if ((await log.ends(topic)).some(({ partition, first }) => writer.positionOf({ topic, partition }) < first))
        return false;
    return true;
  }

  #switch(is: Generations, rebuild: Generations['rebuild']): Generations {
    return { ...switchOver(is, rebuild), spelled: true };
  }

  async #prepare(): Promise<{ writer: GenerationWriter; candidate: string }> {
    const { storedAs, version, by, indexes } = this.#running.view;
    const names = indexNamesOf(indexes);
    const { candidate = '' } = await this.#change((is) =>
      prepareCandidate(
        {
          ...is,
          by: [...by],
          indexes: names.length > 0 ? names : undefined,
          code: is.code ?? firstHistory(codeOf(this.#running)),
        },
        `${storedAs}.v${version}`,
      ),
    );
    return { candidate, writer: await GenerationWriter.open(this.#running, { generation: candidate, isLive: false }) };
  }

  /** Compares the candidate with a snapshot of the live generation, whose consumers go on meanwhile. */
  async #compare(writer: GenerationWriter, names: { live: string; candidate: string }): Promise<Comparison> {
    const { store, view, expiries } = this.#running;
    const live = await store.snapshot(names.live);
    try {
      await this.#replay(writer, live.positions);
      const candidate = await store.snapshot(names.candidate);
      try {
        // A builder that has lost its lease may have moved the candidate further.
        if (candidate.positions.some((each) => each.next !== writer.positionOf(each))) throw new BuildInterrupted();
        const rowsOf = (snapshot: typeof live, onExpired?: (keys: string[]) => Promise<void>) =>
          expiries ? withoutExpired(expiries.findTombstones, view.fold, snapshot.rows(), onExpired) : snapshot.rows();
        // A generation that has been idle for long has missed notices, which expire too.
        const kept = rowsOf(candidate, (keys) => writer.remove(keys));
        return await compareRows(rowsOf(live), kept, () => this.#attempt.reportIfDue(), view.fold.blank);
      } finally {
        await candidate.close();
      }
    } finally {
      await live.close();
    }
  }

  async #approach(round: () => Promise<number>): Promise<void> {
    for (let rounds = 0; rounds < MAX_ROUNDS; rounds += 1) if ((await round()) <= BATCH_SIZE) return;
  }

  /**
   * Replays the log up to the offsets `targets`. A consumer parks a record before it advances past it, so the parking
   * lot is read after `targets` were, and has every record that the live generation skipped.
   */
  async #replay(writer: GenerationWriter, targets: Position[]): Promise<number> {
    return this.#attempt.follow(this.#follower(writer, await this.#writingUnparked(writer)), targets);
  }

  /** Returns a function that folds records, except those that are parked or dropped now. */
  async #writingUnparked(writer: GenerationWriter): Promise<(records: LogRecord[]) => Promise<void>> {
    const aside = new Set((await this.#listAside()).map(recordName));
    const isAside = (record: LogRecord) => aside.has(recordName(record));
    return (records) => {
      const unreadable = records.find((record) => isUnreadable(record) && !isAside(record));
      return unreadable ? refuseUnreadable(unreadable) : writer.writeAll(records, isAside);
    };
  }

  #follower(writer: GenerationWriter, write: (records: LogRecord[]) => Promise<void>): Follower {
    const { view, expiries } = this.#running;
    const writeUnexpired = async (find: FindTombstones, read: LogRecord[]) => {
      const records = await silenceExpired(find, view.fold, read);
      if (!records.some(isHistory)) return write(records);
      const dropped = await listDroppedIds(this.#running.parking);
      return writer.writeAll(records, ({ envelope }) => dropped.has(envelope.id));
    };
    return {
      positionOf: (place) => writer.positionOf(place),
      skipTo: (target) => writer.skipTo(target),
      fold: async (ranges, onBatch) => {
        const batches = this.#history?.read(ranges, BATCH_SIZE) ?? readByTime(this.#running.log, ranges, BATCH_SIZE);
        for await (const records of batches)
          await (expiries ? writeUnexpired(expiries.findTombstones, records) : write(records)).then(onBatch);
      },
    };
  }
}

function firstParkedOf(aside: ExcludedRecord[]): Position[] {
  const parked = aside.filter(({ state }) => state === 'parked').sort((one, other) => other.offset - one.offset);
  const firsts = new Map(parked.map((record) => [partitionName(record), record]));
  return [...firsts.values()].map(({ topic, partition, offset }) => ({ topic, partition, next: offset }));
}

/**
 * Removes the parked records of a view version that has no generations. The records are still in the log, where the
 * version's next build reads them in order.
 */
export async function clearParked(lot: ParkingLot, group: string): Promise<void> {
  const list = () => lot.list(group, { state: 'parked', limit: 1_000 });
  for (let parked = await list(); parked.length > 0; parked = await list())
    for (const { id } of parked) await lot.markHandled(group, id);
}
