import { Problem } from '@tradewind/chassis/http/problem.ts';
import { inBatchSpans } from '@tradewind/chassis/message-spans.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { noTracer } from '@tradewind/chassis/tracer.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { StoredPositions } from '../../parts/part.ts';
import { startSweep, type Sweepable } from '../../views/consumer/sweep.ts';
import { viewErrors } from '../../views/errors.ts';
import { countBehind, positionIn, readEnds } from '../../views/life-cycle/positions.ts';
import type { ReadModelWriter, StoredReadModel } from '../../views/life-cycle/read-model.ts';
import { rebuildErrors } from '../../views/rebuild/errors.ts';
import { findShrinking } from '../../views/rebuild/expired-rows.ts';
import { readByTime } from '../../views/rebuild/read-by-time.ts';
import type { RebuildRequest, RebuildState } from '../../views/rebuild/state.ts';
import type { Position } from '../../views/store/port.ts';
import { adoptTables } from './adopt-tables.ts';
import { findLoss, withHistoryOf } from './expiry.ts';
import { advance, askRebuild, toRebuildState, type StoredState } from './state.ts';
import { storedPositions } from './stored-positions.ts';
import { loadProjection } from './stored-projection.ts';
import { commitChange, ProjectionWriter, redrive, type RunningProjection } from './writer.ts';

/** The most records in one commit. */
const BATCH_SIZE = 200;
const GATHER_MS = 50;
const POLL_EVERY_MS = 2_000;
/** A process that has lost a commit to another waits, so that it does not read the same records again and again. */
const YIELD_MS = { first: 10, most: 500 };
/** It leaves a long backlog to the other process altogether, until that has made no commit for this long. */
const RIVAL_QUIET_MS = 2_000;
/** A process takes its tables back from another release once its work has waited for this long, as after a rollback. */
const TAKE_BACK_AFTER_MS = 30_000;

/**
 * The writer of a projection, which keeps its tables up with the log. The consumer group only says when there is work, and reports the lag. Any
 * process then folds all partitions from the stored positions, older events first, and a rebuild is the same from zero.
 * So no two handlers of a projection ever run at once, and they cannot deadlock on the user's rows.
 */
export class Follower implements ReadModelWriter {
  readonly positions: StoredPositions;
  readonly #running: RunningProjection;
  readonly #stopping = new AbortController();
  #job: RunningJob | undefined;
  #pass: Promise<StoredState | undefined> | undefined;
  /** The revision up to which this process knows the parked records. */
  #known = -1;
  #stalled: { revision: number; since: number } | undefined;
  /** The last commit that this process has seen of one that has overtaken it. */
  #rival: { revision: number; since: number } | undefined;
  /** The reason against a rebuild that was logged last. */
  #cut: string | undefined;

  constructor(running: RunningProjection) {
    this.positions = storedPositions(running);
    this.#running = running;
  }

  load(): Promise<StoredReadModel> {
    return loadProjection(this.#running);
  }

  async start(): Promise<Stoppable> {
    const { projection, log, parking, runtime } = this.#running;
    await this.#adopt();
    const subscription = await log.subscribe(
      {
        group: parking.group,
        topics: [...projection.topics],
        gatherMs: GATHER_MS,
        waiters: this.#running.arrivals.waiters,
        loadPosition: async (topic, partition) => {
          const { positions, phase } = (await this.#readState()).state;
          const ends = phase.type === 'filling' ? phase.ends : [];
          return Math.max(...[positions, ends].map((each) => positionIn(each, { topic, partition })));
        },
      },
      (records) => this.#reach(records),
    );
    const redriver = startRedriver({
      parking,
      ...runtime,
      unread: 'skip',
      handle: (record) => redrive(this.#running, record),
    });
    const job = (this.#job = this.#startPolling());
    const sweep = startSweep(this.#running, this.#keptEvents());
    return {
      stop: async () => {
        this.#stopping.abort();
        await Promise.all([redriver.stop(), subscription.stop(), job.stop(), sweep.stop()]);
        await this.#pass?.catch(() => undefined);
      },
    };
  }

  /** @throws CodedError `nothing-retired` · Problem `log-incomplete` */
  async requestRebuild({ from = 'candidate', acceptDifferences }: RebuildRequest): Promise<RebuildState> {
    const { projection, runtime } = this.#running;
    if (from === 'retired')
      throw rebuildErrors.error('nothing-retired', 'a projection is rebuilt in place, and keeps no earlier rows');
    const cut = await findLoss(this.#running);
    if (cut && !acceptDifferences) throw new Problem('log-incomplete', cut);
    const stored = await commitChange(this.#running, async (state) => {
      const goesOn = state.phase.type !== 'whole' && state.version === projection.version && from === 'candidate';
      // The request counts as a build, so that a new projection does not wait for another.
      const asked = cut ? { ...state, build: Math.max(1, state.build) } : state;
      return { state: goesOn ? asked : askRebuild(asked, projection.version, runtime.clock.now()) };
    });
    // The pass that is under way may have read an older state.
    void Promise.allSettled([this.#pass]).then(() => this.#job?.runSoon());
    return toRebuildState(stored.state);
  }

  /** Starts the job for the work that no new record announces, such as a rebuild. It rests only while the tables are whole. */
  #startPolling(): RunningJob {
    const { runtime, parking } = this.#running;
    let isWhole = false;
    return startJob(runtime.clock, {
      everyMs: () => (isWhole ? POLL_EVERY_MS : YIELD_MS.most),
      rests: () => isWhole,
      run: async () => {
        isWhole = false;
        isWhole = (await this.#catchUp())?.state.phase.type === 'whole';
      },
      onError: (err) =>
        runtime.logger[isOutage(err) ? 'info' : 'warn']({ err, group: parking.group }, 'a projection cannot go on yet'),
    });
  }

  /** While the tables are being filled, the cause of a kept event may still come, however old that is. */
  #keptEvents(): Sweepable {
    const { store, projection } = this.#running;
    const { kept } = store.progressOf(projection.name);
    return {
      topics: projection.topics,
      hasKept: async (before) =>
        (await kept.hasBefore(before)) && (await this.#readState()).state.phase.type === 'whole',
      dropKept: (before) => kept.dropBefore(before),
      positions: async () => (await this.#readState()).state.positions,
    };
  }

  #adopt(): Promise<void> {
    const { runtime } = this.#running;
    return adoptTables(this.#running, runtime.clock.now(), async () => !(await findLoss(this.#running)));
  }

  /** Resolves once some process has committed these records. */
  async #reach(records: LogRecord[]): Promise<void> {
    const { signal } = this.#stopping;
    const last = records.at(-1);
    for (let pause = 0; last; pause = Math.min(Math.max(YIELD_MS.first, 2 * pause), YIELD_MS.most)) {
      const { state } = (await this.#catchUp()) ?? (await this.#readState());
      // After a stop, the next member begins at the stored position, whatever the group has committed.
      if (signal.aborted || positionIn(state.positions, last) > last.offset) return;
      await this.#running.runtime.clock.sleep(pause, signal);
    }
  }

  /** Joins the pass that is under way, or begins one. @returns undefined if another process has overtaken it */
  #catchUp(): Promise<StoredState | undefined> {
    return (this.#pass ??= this.#foldToEnds()
      .catch((error: unknown) => {
        this.#known = -1;
        if (!viewErrors.is(error, 'view-overtaken')) throw error;
        this.#rival = { revision: -1, since: 0 };
        return undefined;
      })
      .finally(() => (this.#pass = undefined)));
  }

  async #foldToEnds(): Promise<StoredState> {
    const { projection, log, parking, runtime } = this.#running;
    const writer = new ProjectionWriter(this.#running, await this.#readState());
    const ends = await readEnds(log, projection.topics);
    const isBehind = () => countBehind(writer.stored.state.positions, ends) > 0;
    if (!(await this.#takeTurn(writer, isBehind()))) return writer.stored;
    if (writer.stored.state.phase.type === 'emptying') await writer.empty(ends);
    if (this.#leavesToRival(writer.stored, ends) || !isBehind()) return writer.stored;
    if (writer.stored.revision !== this.#known) await parking.refresh();
    for await (const records of this.#read(writer.stored, ends)) {
      if (this.#stopping.signal.aborted) return writer.stored;
      await this.#inSpans(records, () => writer.take(records));
    }
    // The log may have deleted all records of a partition, and then none moves its position.
    const firsts = ends.map(({ topic, partition, first }) => ({ topic, partition, next: first }));
    if (countBehind(writer.stored.state.positions, firsts) > 0)
      await writer.change(async (state) => ({ state: advance(state, firsts, runtime.clock.now()) }));
    this.#known = writer.stored.revision;
    return writer.stored;
  }

  #read(
    { state: { positions, phase } }: StoredState,
    ends: (Position & { first: number })[],
  ): AsyncIterable<LogRecord[]> {
    const { log, expiries } = this.#running;
    const ranges = ends.map((end) => ({ ...end, from: Math.max(end.first, positionIn(positions, end)), to: end.next }));
    return expiries && phase.type === 'filling'
      ? withHistoryOf(this.#running, expiries, ranges, BATCH_SIZE)
      : readByTime(log, ranges, BATCH_SIZE);
  }

  /** Says whether this process may write. It takes the tables from another version or projection when that is due. */
  async #takeTurn(writer: ProjectionWriter, isBehind: boolean): Promise<boolean> {
    const { projection, runtime } = this.#running;
    await this.#holdFirstBuild(writer);
    const { version, tables } = writer.stored.state;
    const isOwner = projection.definition.fills.every((each) => tables.includes(each));
    if (isOwner && version === projection.version) return true;
    if (version >= projection.version && !this.#hasStalled(writer.stored, isBehind)) return false;
    const cut = await findLoss(this.#running);
    if (cut) {
      if (cut !== this.#cut)
        runtime.logger.warn(
          { code: 'log-incomplete' },
          `the projection ${projection.name} waits for \`projections rebuild\`: ${cut}`,
        );
      this.#cut = cut;
      return false;
    }
    if (!isOwner) return this.#adopt().then(() => false);
    await writer.change(async (state) => ({ state: askRebuild(state, projection.version, runtime.clock.now()) }));
    return true;
  }

  /** A new projection whose events have expired gets the version 0, and so waits for an operator as a new version does. */
  async #holdFirstBuild(writer: ProjectionWriter): Promise<void> {
    const { projection, expiries } = this.#running;
    const { build, version } = writer.stored.state;
    if (build > 0 || version === 0 || !(await findShrinking(expiries, projection.folds))) return;
    await writer.change(async (state) => ({ state: { ...state, version: 0 } }));
  }

  #leavesToRival({ revision, state }: StoredState, ends: Position[]): boolean {
    if (!this.#rival) return false;
    const now = this.#running.runtime.clock.elapsed();
    const since = this.#rival.revision === revision ? this.#rival.since : now;
    const leaves = countBehind(state.positions, ends) > BATCH_SIZE && now - since < RIVAL_QUIET_MS;
    this.#rival = leaves ? { revision, since } : undefined;
    return leaves;
  }

  #hasStalled({ revision, state }: StoredState, isBehind: boolean): boolean {
    const { runtime } = this.#running;
    const hasWork = isBehind || state.phase.type !== 'whole';
    if (this.#stalled?.revision !== revision)
      this.#stalled = hasWork ? { revision, since: runtime.clock.elapsed() } : undefined;
    return this.#stalled !== undefined && runtime.clock.elapsed() - this.#stalled.since >= TAKE_BACK_AFTER_MS;
  }

  /** Reads the stored state. A database that was restored from before the projection's first start has none. */
  async #readState(): Promise<StoredState> {
    const { store, projection } = this.#running;
    const stored = await store.progressOf(projection.name).read();
    return stored ?? this.#adopt().then(() => this.#readState());
  }

  #inSpans(records: LogRecord[], work: () => Promise<void>): Promise<void> {
    const { log, parking, runtime } = this.#running;
    const operation = { type: 'process', system: log.features.adapter, group: parking.group } as const;
    return inBatchSpans(
      runtime.tracer ?? noTracer,
      records,
      ({ topic }) => ({ ...operation, destination: topic }),
      work,
    );
  }
}
