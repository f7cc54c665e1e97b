import { recordName } from '@tradewind/log/parking/parking-cache.ts';
import type { ExcludedRecord, ParkingLot } from '@tradewind/log/parking/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { isUnreadable, refuseUnreadable } from '@tradewind/log/unreadable.ts';
import { firstHistory } from '../../parts/code/history.ts';
import { isHistory } from '../../retention/history.ts';
import { foldOrPark } from '../consumer/fold-or-park.ts';
import { GenerationWriter } from '../consumer/writer.ts';
import { indexNamesOf } from '../indexes/indexes.ts';
import { BUILT_WITHOUT, warnOfGaps, wouldLackEvents } from '../life-cycle/lost-events.ts';
import { readEnds } from '../life-cycle/positions.ts';
import { BATCH_SIZE, type RunningView } from '../running-view.ts';
import { partitionName, type Position } from '../store/port.ts';
import { compareSnapshots, type Comparison } from './compare.ts';
import { rebuildErrors } from './errors.ts';
import { findShrinking, silenceExpired } from './expired-rows.ts';
import {
  BuildInterrupted,
  noteLack,
  notePacking,
  prepareCandidate,
  renew,
  switchOver,
  type Generations,
} from './generations.ts';
import { HistoryReader, listDroppedIds } from './history-reader.ts';
import { readByTime, type OffsetRange } from './read-by-time.ts';
import { recordComparison, recordProgress, restartIfOutdated, type RebuildState } from './state.ts';
import { writeOverlapping } from './write-overlapping.ts';

/** The most catch-up rounds in which the candidate tries to get within one batch of its target before the switch. */
const MAX_ROUNDS = 10;

/** A build stores its progress at most this often. */
const PROGRESS_INTERVAL_MS = 500;

/** The most records in a commit of a build. Nobody waits for that commit, and a row is written once for all its events in it. */
const BUILD_BATCH_SIZE = 2_000;

type Write = (records: LogRecord[]) => Promise<void>;

/** One attempt to bring a view's candidate generation up to date and to make it live, by the process that holds the lease. */
export class Build {
  readonly #running: RunningView;
  readonly #holder: string;
  readonly #signal: AbortSignal;
  readonly #history: HistoryReader | undefined;
  #progress = { records: 0, total: 0 };
  #reportAt = 0;

  /** @param signal ends the attempt between two batches. */
  constructor(running: RunningView, holder: string, signal: AbortSignal) {
    this.#running = { ...running, onFolded: running.onRebuilt };
    this.#holder = holder;
    this.#signal = signal;
    this.#history = running.expiries && new HistoryReader(running.log, running.view.fold.topics);
  }

  /**
   * Runs the build. After an error all generations stay, and the next attempt continues.
   * @throws BuildInterrupted · CodedError `log-too-short` · `nothing-retired` · the error of a record that cannot be
   * folded · the ports' errors · the signal's reason
   */
  run(claimed: Generations): Promise<void> {
    return claimed.live === undefined ? this.#buildFirst(claimed) : this.#rebuild(claimed, claimed.live);
  }

  /** Builds the first generation of a version from the log, and parks records as a consumer does. */
  async #buildFirst(is: Generations): Promise<void> {
    const { view, log, parking, runtime, expiries } = this.#running;
    const shrinking = expiries && !is.rebuild.acceptDifferences && (await findShrinking(expiries, view.fold.folds));
    if (shrinking) throw rebuildErrors.error('rebuild-differs', shrinking);
    if (is.candidate === undefined || is.rebuild.from === 'scratch') await clearParked(parking.lot, parking.group);
    const { writer } = await this.#prepare();
    await parking.refresh();
    let hasDropped = false;
    await this.#approach(async () => {
      const ends = await readEnds(log, view.fold.topics);
      hasDropped ||= ends.some(({ first }) => first > 0);
      const targets = ends.map(({ topic, partition, next }) => ({ topic, partition, next }));
      return this.#follow(writer, targets, (records) => foldOrPark(records, writer, parking));
    });
    const lacks = hasDropped && (await this.#warnIfLacking());
    await this.#change((it) =>
      this.#switch(noteLack(it, lacks), { ...it.rebuild, state: 'done', endedAt: runtime.clock.now() }),
    );
  }

  /** Builds a new generation up to the live generation's log offsets, skipping the records that that one skipped. */
  async #rebuild(before: Generations, live: string): Promise<void> {
    const { store, parking, runtime } = this.#running;
    const { departed, wanted } = await parking.lot.standing(parking.group);
    // A pending redrive goes first, since the candidate would lack its records.
    if (wanted) return;
    await this.#change((is) => ({ ...is, rebuild: restartIfOutdated(is.rebuild, departed) }));
    const { writer, candidate } = await this.#prepare();
    const isWhole = candidate in (before.lacksEvents ?? {}) && (await this.#isWholeAgain(before, candidate, writer));
    const followLive = async () => this.#replay(writer, await store.positions(live));
    if (before.skipped?.generation === candidate) await this.#foldSkipped(writer, before.skipped.from);
    await this.#approach(followLive);
    const comparison = await this.#withLeftOut(await this.#compare(writer, { live, candidate }));
    await this.#checkNoRedrive(departed);
    const judge = (is: Generations) => recordComparison(is.rebuild, comparison, runtime.clock.now());
    const judged = await this.#change((is) => {
      const rebuild = judge(is);
      // The state `done` is stored only with the switch.
      return rebuild.state === 'differs' ? { ...is, rebuild } : is;
    });
    if (judged.rebuild.state === 'differs') {
      runtime.logger.warn(
        { group: parking.group, differing: comparison.differing },
        'rebuilt read model differs, not switched',
      );
      return;
    }
    const lacks = comparison.equal ? undefined : !isWhole && (await this.#warnIfLacking());
    await this.#approach(followLive);
    await this.#change((is) => ({ ...is, builder: is.builder && { ...is.builder, sealed: true } }));
    await followLive();
    const skipped = { generation: live, from: firstParkedOf(await this.#listAside()) };
    await this.#checkNoRedrive(departed);
    await this.#change((is) => ({ ...this.#switch(noteLack(is, lacks), judge(is)), skipped }));
  }

  /** A record that is redriven after the candidate was begun reaches only the live generation, so the build must begin again. */
  async #checkNoRedrive(departedBefore: number): Promise<void> {
    const { lot, group } = this.#running.parking;
    const { wanted, departed } = await lot.standing(group);
    if (wanted || departed !== departedBefore) throw new BuildInterrupted();
  }

  /**
   * Stores a change together with the progress, and renews the lease.
   * @throws BuildInterrupted if the lease is lost, or the rebuild is no longer wanted
   */
  #change(to: (is: Generations) => Generations): Promise<Generations> {
    const { catalogues, runtime } = this.#running;
    return catalogues.change((is) => {
      if (is.rebuild.state !== 'running') throw new BuildInterrupted();
      const rebuild = recordProgress(is.rebuild, this.#progress.total > 0 ? this.#progress : is.rebuild);
      return to({ ...renew(is, this.#holder, runtime.clock.now()), rebuild });
    });
  }

  async #reportIfDue(): Promise<void> {
    const { clock } = this.#running.runtime;
    this.#signal.throwIfAborted();
    if (clock.elapsed() < this.#reportAt) return;
    this.#reportAt = clock.elapsed() + PROGRESS_INTERVAL_MS;
    await this.#change((is) => is);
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
      await this.#reportIfDue();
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

  #switch(is: Generations, rebuild: RebuildState): Generations {
    return { ...switchOver(is, rebuild), spelled: true };
  }

  async #prepare(): Promise<{ writer: GenerationWriter; candidate: string }> {
    const { storedAs, version, by, indexes, fold } = this.#running.view;
    const names = indexNamesOf(indexes);
    const { candidate = '' } = await this.#change((is) =>
      prepareCandidate(
        {
          ...notePacking(is, fold),
          by: [...by],
          indexes: names.length > 0 ? names : undefined,
          code: is.code ?? firstHistory(this.#running.code),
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
        return await compareSnapshots(
          { live, candidate },
          {
            fold: view.fold,
            findTombstones: expiries?.findTombstones,
            // A generation that has been idle for long has missed notices, which expire too.
            onExpired: (keys) => writer.remove(keys),
            onProgress: () => this.#reportIfDue(),
          },
        );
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
    return this.#follow(writer, targets, await this.#writingUnparked(writer));
  }

  /** Returns a function that folds records, except those that are parked or dropped now. */
  async #writingUnparked(writer: GenerationWriter): Promise<Write> {
    const aside = new Set((await this.#listAside()).map(recordName));
    const isAside = (record: LogRecord) => aside.size > 0 && aside.has(recordName(record));
    return (records) => {
      const unreadable = records.find((record) => isUnreadable(record) && !isAside(record));
      return unreadable ? refuseUnreadable(unreadable) : writer.writeAll(records, isAside);
    };
  }

  /**
   * Brings the candidate to the positions `targets`.
   * @returns the number of offsets by which the candidate has advanced
   */
  async #follow(writer: GenerationWriter, targets: Position[], write: Write): Promise<number> {
    const listAhead = () => targets.filter((each) => writer.positionOf(each) < each.next);
    this.#signal.throwIfAborted();
    const before = this.#measure(writer, targets);
    const ranges = listAhead().map(({ next: to, ...place }) => ({ ...place, from: writer.positionOf(place), to }));
    await writeOverlapping(writer, this.#readUnexpired(writer, ranges), {
      write: (records) => this.#writeUndropped(writer, records, write),
      afterWrite: () => {
        this.#measure(writer, targets);
        return this.#reportIfDue();
      },
    });
    for (const target of listAhead()) await this.#skipDeleted(writer, target);
    return this.#measure(writer, targets) - before;
  }

  /** Notes the progress, and returns the sum of the candidate's offsets. */
  #measure(writer: GenerationWriter, targets: Position[]): number {
    const records = targets.reduce((sum, each) => sum + writer.positionOf(each), 0);
    const wanted = targets.reduce((sum, { next }) => sum + next, 0);
    this.#progress = { records, total: Math.max(records, wanted) };
    return records;
  }

  async *#readUnexpired(writer: GenerationWriter, ranges: OffsetRange[]): AsyncIterable<LogRecord[]> {
    const { view, log, expiries } = this.#running;
    for await (const read of this.#history?.read(ranges, BUILD_BATCH_SIZE) ??
      readByTime(log, ranges, BUILD_BATCH_SIZE)) {
      // A batch that proves too large is folded twice, so a view with large rows or many terms gets smaller ones.
      const size = writer.hasSplit ? BATCH_SIZE : BUILD_BATCH_SIZE;
      for (let at = 0; at < read.length; at += size) {
        const records = read.slice(at, at + size);
        yield expiries ? await silenceExpired(expiries.findTombstones, view.fold, records) : records;
      }
    }
  }

  async #writeUndropped(writer: GenerationWriter, records: LogRecord[], write: Write): Promise<void> {
    if (!records.some(isHistory)) return write(records);
    const dropped = await listDroppedIds(this.#running.parking);
    return writer.writeAll(records, ({ envelope }) => dropped.has(envelope.id));
  }

  /** Skips the records that retention has deleted. The comparison then shows the missing rows. */
  async #skipDeleted(writer: GenerationWriter, target: Position): Promise<void> {
    const { topic, partition, next } = target;
    const ends = (await this.#running.log.ends(topic)).find((each) => each.partition === partition);
    if ((ends?.first ?? 0) < next)
      throw rebuildErrors.error('log-too-short', `${topic}/${partition} does not reach to ${next}`);
    await writer.skipTo(target);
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
