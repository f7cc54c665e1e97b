import { recordName } from '@tradewind/log/parking/parking-cache.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { isUnreadable, refuseUnreadable } from '@tradewind/log/unreadable.ts';
import { foldOrPark } from '../consumer/fold-or-park.ts';
import { GenerationWriter } from '../consumer/writer.ts';
import { indexNamesOf } from '../indexes/indexes.ts';
import { BATCH_SIZE, type RunningView } from '../running-view.ts';
import { partitionName, type Position } from '../store/port.ts';
import { compareRows, type Comparison } from './compare.ts';
import { rebuildErrors } from './errors.ts';
import { LEASE_MS, prepareCandidate, switchOver, type Generations } from './generations.ts';
import { readByTime } from './read-by-time.ts';
import { recordComparison, recordProgress, restartIfOutdated } from './state.ts';

const PROGRESS_INTERVAL_MS = 500;
/** The most catch-up rounds in which the candidate tries to get within one batch of its target before the switch. */
const MAX_ROUNDS = 10;

/** Thrown when a build cannot continue as planned. The stored state says what comes next. */
export class BuildInterrupted extends Error {
  override readonly name = 'BuildInterrupted';
}

/**
 * One attempt to bring the candidate generation up to date and make it live, by the process that holds the build lease
 * (the claim). All progress is stored, so the next attempt continues where this one ends.
 */
export class Build {
  readonly #running: RunningView;
  readonly #holder: string;
  readonly #signal: AbortSignal;
  #progress = { records: 0, total: 0 };
  #renewAt = 0;

  constructor(running: RunningView, holder: string, signal: AbortSignal) {
    this.#running = { ...running, onFolded: undefined };
    this.#holder = holder;
    this.#signal = signal;
  }

  /**
   * Runs the build.
   * @throws BuildInterrupted · CodedError `log-too-short` · `nothing-retired` · the error of a record that cannot be
   * folded · the ports' errors
   */
  async run(is: Generations): Promise<void> {
    await (is.live === undefined ? this.#buildFirst(is) : this.#rebuild(is.live));
  }

  /** Builds the first generation of a version from the log, and parks records as a consumer does. */
  async #buildFirst(is: Generations): Promise<void> {
    const { parking, runtime } = this.#running;
    if (is.candidate === undefined || is.rebuild.from === 'scratch') await clearParked(parking.lot, parking.group);
    const { writer } = await this.#prepare();
    await parking.refresh();
    await this.#approach(async () =>
      this.#follow(writer, await this.#endsOfLog(), (records) => foldOrPark(records, writer, parking)),
    );
    await this.#change((it) => switchOver(it, { ...it.rebuild, state: 'done', endedAt: runtime.clock.now() }));
  }

  /** Builds a new generation up to the live generation's log offsets, skipping the records that that one skipped. */
  async #rebuild(live: string): Promise<void> {
    const { store, parking, runtime } = this.#running;
    const { departed, wanted } = await parking.lot.standing(parking.group);
    if (wanted) return; // A pending redrive goes first, since the candidate would lack its records.
    await this.#change((is) => ({ ...is, rebuild: restartIfOutdated(is.rebuild, departed) }));
    const { writer, candidate } = await this.#prepare();
    const followLive = async () => this.#replay(writer, await store.positions(live));
    await this.#approach(followLive);
    const comparison = await this.#compare(writer, { live, candidate });
    await this.#checkNoRedrive(departed);
    const judge = (is: Generations) => recordComparison(is.rebuild, comparison, runtime.clock.now());
    const judged = await this.#change((is) => (judge(is).state === 'done' ? is : { ...is, rebuild: judge(is) }));
    if (judged.rebuild.state === 'differs')
      return runtime.logger.warn(
        { group: parking.group, differing: comparison.differing },
        'rebuilt view differs, not switched',
      );
    await this.#approach(followLive);
    await this.#change((is) => ({ ...is, builder: is.builder && { ...is.builder, sealed: true } }));
    await followLive();
    await this.#checkNoRedrive(departed);
    await this.#change((is) => switchOver(is, judge(is)));
  }

  async #prepare(): Promise<{ writer: GenerationWriter; candidate: string }> {
    const { storedAs, version, by, indexes } = this.#running.view;
    const names = indexNamesOf(indexes);
    const { candidate = '' } = await this.#change((is) =>
      prepareCandidate(
        { ...is, by: [...by], indexes: names.length > 0 ? names : undefined },
        `${storedAs}.v${version}`,
      ),
    );
    return { candidate, writer: await GenerationWriter.open(this.#running, { generation: candidate, isLive: false }) };
  }

  /** Compares the candidate with a snapshot of the live generation, whose consumers go on meanwhile. */
  async #compare(writer: GenerationWriter, names: { live: string; candidate: string }): Promise<Comparison> {
    const { store, view } = this.#running;
    const live = await store.snapshot(names.live);
    try {
      await this.#replay(writer, live.positions);
      const candidate = await store.snapshot(names.candidate);
      try {
        // A builder that has lost its claim may have moved the candidate further.
        if (candidate.positions.some((each) => each.next !== writer.positionOf(each))) throw new BuildInterrupted();
        return await compareRows(live.rows(), candidate.rows(), () => this.#renewIfDue(), view.fold.blank);
      } finally {
        await candidate.close();
      }
    } finally {
      await live.close();
    }
  }

  /** Checks that no record was redriven since the candidate was begun, since only the live generation would have it. */
  async #checkNoRedrive(departed: number): Promise<void> {
    const { lot, group } = this.#running.parking;
    const now = await lot.standing(group);
    if (now.wanted || now.departed !== departed) throw new BuildInterrupted();
  }

  async #approach(round: () => Promise<number>): Promise<void> {
    for (let rounds = 0; rounds < MAX_ROUNDS; rounds += 1) if ((await round()) <= BATCH_SIZE) return;
  }

  /**
   * Replays the log up to the offsets `targets`. A consumer parks a record before it advances past it, so the parking
   * lot is read after `targets` were, and has every record that the live generation skipped.
   */
  async #replay(writer: GenerationWriter, targets: Position[]): Promise<number> {
    const { log, parking } = this.#running;
    const aside = new Set((await parking.lot.aside(parking.group)).map(recordName));
    const isAside = (record: LogRecord) => aside.has(recordName(record));
    const count = await this.#follow(writer, targets, (records) => {
      const unreadable = records.find((record) => isUnreadable(record) && !isAside(record));
      return unreadable ? refuseUnreadable(unreadable) : writer.writeAll(records, isAside);
    });
    for (const target of targets.filter((each) => writer.positionOf(each) < each.next)) {
      // If retention has deleted the records, they are skipped, and the later comparison shows the missing rows.
      const ends = (await log.ends(target.topic)).find(({ partition }) => partition === target.partition);
      if ((ends?.first ?? 0) < target.next)
        throw rebuildErrors.error('log-too-short', `${partitionName(target)} does not reach to ${target.next}`);
      await writer.skipTo(target);
    }
    return count;
  }

  /**
   * Folds the log until the candidate reaches `targets`.
   * @returns the number of records that it took
   */
  async #follow(
    writer: GenerationWriter,
    targets: Position[],
    fold: (records: LogRecord[]) => Promise<void>,
  ): Promise<number> {
    const ranges = targets.map(({ next: to, ...place }) => ({ ...place, from: writer.positionOf(place), to }));
    const measure = () => {
      const records = sum(targets.map((each) => writer.positionOf(each)));
      this.#progress = { records, total: Math.max(records, sum(targets.map(({ next }) => next))) };
    };
    let count = 0;
    measure();
    for await (const records of readByTime(this.#running.log, ranges, BATCH_SIZE)) {
      await fold(records);
      count += records.length;
      measure();
      await this.#renewIfDue();
    }
    return count;
  }

  async #endsOfLog(): Promise<Position[]> {
    const { log, view } = this.#running;
    const ofTopic = async (topic: string) =>
      (await log.ends(topic)).map(({ partition, next }) => ({ topic, partition, next }));
    return (await Promise.all(view.fold.topics.map(ofTopic))).flat();
  }

  async #renewIfDue(): Promise<void> {
    if (this.#signal.aborted) throw new BuildInterrupted();
    if (this.#running.runtime.clock.elapsed() >= this.#renewAt) await this.#change((is) => is);
  }

  /** Stores a change together with the progress and a renewed claim, if this process is still the builder. */
  #change(to: (is: Generations) => Generations): Promise<Generations> {
    const { catalogues, runtime } = this.#running;
    this.#renewAt = runtime.clock.elapsed() + PROGRESS_INTERVAL_MS;
    return catalogues.change((is) => {
      if (is.builder?.holder !== this.#holder || is.rebuild.state !== 'running') throw new BuildInterrupted();
      const now = runtime.clock.now();
      const rebuild = recordProgress(is.rebuild, this.#progress.total > 0 ? this.#progress : is.rebuild);
      return to({ ...is, rebuild, usedAt: now, builder: { ...is.builder, until: now + LEASE_MS } });
    });
  }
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

function sum(values: number[]): number {
  return values.reduce((all, each) => all + each, 0);
}
