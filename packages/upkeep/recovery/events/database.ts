import type { Implied } from '@tradewind/core/parts/recovery.ts';
import { beginRecovery, findMismatch } from '@tradewind/event-store/continuity/recovery.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { recoveredResponse } from '@tradewind/event-store/key-digest.ts';
import type { RecoveredBatch } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { findNewestTime } from '../log/by-time.ts';
import { markLevel, type Mark } from '../mark.ts';
import type { DatabaseReport, Loss } from '../report.ts';
import type { Run, StoringService } from '../run.ts';
import { redoExpiries } from './expiries.ts';
import { askParts, mergeImplied } from './implied.ts';
import { describeDebt, Levels } from './levels.ts';
import { addLostWrites, describeLostWrites } from './lost-writes.ts';
import { planBatch, type Candidate, type Lane, type LeftOut, type PlanState } from './plan-batch.ts';
import { openTopic, type PartitionReader } from './topic.ts';

/** A dry run keeps the events that it would recover in memory, up to this many for each database. */
const DRY_RUN_EVENTS = 100_000;

/**
 * The events of one stream that the log has, but that cannot be stored: they follow a gap, or their versions are taken.
 */
interface Damage {
  why: LeftOut['why'];
  from: number;
  to: number;
  time: number;
}

/** Brings the event store of one service up to date from its topic, a batch at a time. */
export class DatabaseRecovery {
  /** False if a dry run has stopped at its limit. */
  complete = true;
  /** How far retention had come, if the database has all that the log has dropped for it. */
  horizon = horizonLevel.absent.data;
  readonly recovered = { events: 0, levels: 0, inbox: 0, answers: 0, tasks: 0 };
  readonly #run: Run;
  readonly #service: StoringService;
  readonly #impliedBy: (event: Envelope) => Implied;
  readonly #astray: PlanState['astray'] = new Map();
  readonly #damaged = new Map<string, Damage>();
  #stored = markLevel.absent;
  #since: number | undefined;
  /** The time of the newest event in each partition of the log; 0 for a partition without events. */
  readonly #newest: number[] = [];
  /** When an interrupted recovery began. Events that the service has written since say nothing of what it had lost. */
  #resumedFrom = Infinity;
  #isHeld = false;
  #hasBegun = false;

  constructor(run: Run, service: StoringService) {
    this.#run = run;
    this.#service = service;
    this.#impliedBy = askParts(run, service);
  }

  /**
   * Stores the log's events that the database lacks, and reports the losses. The service keeps refusing work
   * afterwards.
   */
  async storeLostEvents(): Promise<void> {
    const { store, name } = this.#service;
    this.#stored = await markLevel.read(store);
    const { underway } = this.#stored.data;
    if (underway) this.#resumedFrom = underway.begunAt;
    this.#since = underway ? underway.since : await findNewestTime(store);
    if (this.#service.declared.retention) this.horizon = await redoExpiries(this.#run, this.#service);
    const partitions = await openTopic(this.#service, {
      ...this.#run.startOf(name),
      expiredBefore: this.horizon.before,
    });
    const total = partitions.reduce((sum, { ends, start }) => sum + ends.next - start, 0);
    do {
      this.#run.checkSignal();
      await this.#takeBatch(partitions);
      const done = partitions.reduce((sum, each) => sum + each.done, 0);
      this.#run.options.onProgress?.({ phase: 'events', service: name, done, total });
      this.complete = !this.#run.dryRun || this.recovered.events < DRY_RUN_EVENTS;
    } while (this.complete && partitions.some(({ hasMore, events }) => hasMore || events.length > 0));
    this.#nameLosses();
    await this.#holdIfLost(partitions);
  }

  /** Marks the recovery of this database as finished, unless it has lost events and no person has accepted that. */
  async finish(): Promise<void> {
    const { data: mark } = this.#stored;
    if (!mark.underway || this.#isHeld) return;
    const { acceptLoss, runtime, scope } = this.#run.options;
    const acceptedUntil = acceptLoss ? runtime.clock.now() : mark.acceptedUntil;
    // A short recovery goes on after the hold, and must name the losses again if it is interrupted then.
    await this.#write({ ...mark, underway: scope && mark.underway, acceptedUntil });
    this.#stored = { ...this.#stored, data: mark };
  }

  /** When the recovery of this database began, in this run or an interrupted one; undefined if it needed none. */
  get begunAt(): number | undefined {
    return this.#stored.data.underway?.begunAt;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  get since(): number | undefined {
    return this.#since;
  }

  report(droppedCommands: number): DatabaseReport {
    const repaired = this.#run.dryRun ? 'behind' : 'recovered';
    return {
      service: this.#service.name,
      state: this.#isHeld ? 'held' : this.begunAt === undefined ? 'current' : repaired,
      ...(this.#since !== undefined && { since: toTime(this.#since) }),
      ...reachOfLog(this.#newest, this.#since),
      recovered: this.recovered,
      ...(this.#damaged.size > 0 && { leftOut: countByCause([...this.#damaged.values()]) }),
      droppedCommands,
    };
  }

  async #takeBatch(partitions: PartitionReader[]): Promise<void> {
    const lanes: Lane[] = [];
    for (const partition of partitions) {
      await partition.fill();
      lanes.push({ candidates: await this.#compare(partition.events), hasMore: partition.hasMore });
    }
    const levels = await this.#loadLevels(lanes);
    const { taken, leftOut, settled } = planBatch(lanes, { levels, astray: this.#astray });
    await this.#commit(taken, levels);
    for (const each of leftOut) this.#noteDamage(each);
    for (const [at, { events }] of partitions.entries()) {
      const times = events.splice(0, settled[at]).map(({ time }) => Date.parse(time) || 0);
      this.#newest[at] = Math.max(this.#newest[at] ?? 0, ...times.filter((time) => time < this.#resumedFrom));
    }
  }

  async #compare(events: Envelope[]): Promise<Candidate[]> {
    const find = (wanted: Envelope[], offset: number) =>
      wanted.length === 0
        ? []
        : this.#service.store.findEventIds(
            wanted.map(({ subject: stream, streamversion = 0 }) => ({ stream, version: streamversion + offset })),
          );
    const ids = await find(events, 0);
    const missing = events.filter((_, at) => ids[at] === undefined);
    const before = await find(missing, -1);
    const following = new Set(missing.filter((event, at) => event.streamversion === 1 || before[at] !== undefined));
    return events.map((event, at) => ({
      event,
      storedId: ids[at],
      follows: following.has(event),
      implied: ids[at] === undefined ? this.#impliedBy(event) : {},
    }));
  }

  async #loadLevels(lanes: Lane[]): Promise<Levels> {
    const { debts = {} } = this.#run.has('held', this.#service.name) ? this.#stored.data : {};
    const changes = lanes.flatMap(({ candidates }) => candidates).flatMap(({ implied }) => implied.levels ?? []);
    const names = [...new Set([...Object.keys(debts), ...changes.map(({ name }) => name)])];
    return new Levels(names.length > 0 ? await this.#service.store.findLevels(names) : [], debts);
  }

  async #commit(taken: Candidate[], changed: Levels): Promise<void> {
    const { levels, debts } = changed.result();
    if (taken.length + levels.length === 0) return;
    const events = taken.map(({ event }) => event);
    const { inbox, timers, tasks } = mergeImplied(taken.map(({ implied }) => implied));
    const responses = events.flatMap((event) => recoveredResponse(event) ?? []);
    // A database that was written to after its restore has events newer than those that it lacks, so `since` is lowered
    // to the oldest missing event.
    if (this.#since !== undefined)
      for (const { time } of events) this.#since = Math.min(this.#since, Date.parse(time) || this.#since);
    await this.#write({ ...this.#underway(taken), debts }, { events, levels, inbox, responses, timers, tasks });
    this.recovered.events += events.length;
    this.recovered.levels += levels.length;
    this.recovered.inbox += inbox.length;
    this.recovered.answers += responses.length;
    this.recovered.tasks += tasks.length;
  }

  #underway(taken: Candidate[] = []): Mark {
    const begunAt = this.begunAt ?? this.#run.options.runtime.clock.now();
    const lostWrites = addLostWrites(this.#stored.data.underway?.lostWrites, taken);
    return { ...this.#stored.data, underway: { begunAt, since: this.#since, lostWrites } };
  }

  async #write(mark: Mark, batch: Partial<RecoveredBatch> = {}): Promise<void> {
    const { store } = this.#service;
    if (!this.#hasBegun) await beginRecovery(store);
    this.#hasBegun = true;
    const { revision } = this.#stored;
    const level = { ...markLevel.toChange(revision, mark), revision: revision + 1, free: 0, held: 0, spent: 0 };
    await store.takeBack({ ...batch, levels: [...(batch.levels ?? []), level] });
    this.#stored = { data: mark, revision: level.revision };
  }

  #noteDamage({ event: { subject, streamversion: version = 0, time }, why }: LeftOut): void {
    const first = this.#damaged.get(subject) ?? { why, from: version, to: version, time: Date.parse(time) };
    this.#damaged.set(subject, { ...first, to: Math.max(first.to, version) });
  }

  #nameLosses(): void {
    const { debts = {}, underway } = this.#stored.data;
    for (const [writer, lost] of Object.entries(underway?.lostWrites ?? {}))
      this.#lose('outside', writer, describeLostWrites(lost));
    for (const [stream, damage] of this.#damaged) this.#lose(damage.why, stream, describeDamage(damage));
    if (this.complete)
      for (const [name, debt] of Object.entries(debts))
        this.#lose('overdrawn', name, `Its events give ${describeDebt(debt)}, which the level cannot show.`);
  }

  /**
   * Keeps the service from serving (`held`) if events are missing from both the database and the log, or if the two have
   * different events in one place, unless `acceptLoss` is set.
   */
  async #holdIfLost(partitions: PartitionReader[]): Promise<void> {
    const { acceptedUntil = -Infinity } = this.#stored.data;
    const { gap: hasGap, diverged } = countByCause(
      [...this.#damaged.values()].filter(({ time }) => time > acceptedUntil),
    );
    const isCut = (hasGap || this.begunAt !== undefined) && (await this.#nameCuts(partitions, acceptedUntil));
    if (!hasGap && !isCut && !(diverged && (await this.#isRefusingWork()))) return;
    this.#isHeld = !this.#run.options.acceptLoss;
    if (this.begunAt === undefined) await this.#write(this.#underway());
  }

  /** A service that serves despite two histories was released by a recovery before 0.8.0, and is not held for them again. */
  async #isRefusingWork(): Promise<boolean> {
    const { name: service, store, ports } = this.#service;
    return ports.log !== undefined && (await findMismatch({ service, store, log: ports.log })) !== undefined;
  }

  /**
   * Reports the partitions from which retention may have deleted events that the database lacks.
   * @returns whether there are any.
   */
  async #nameCuts(partitions: PartitionReader[], acceptedUntil: number): Promise<boolean> {
    let isCut = false;
    const from = this.#since === undefined ? 'from before' : `between ${toTime(this.#since)} and`;
    const mayLack = ({ ends, known }: PartitionReader) =>
      ends.first > Math.max(known + 1, this.horizon.firsts[ends.partition] ?? 0);
    for (const partition of partitions.filter(mayLack)) {
      const beginsAt = await partition.beginsAt();
      if (beginsAt === undefined || beginsAt <= Math.max(this.#since ?? 0, acceptedUntil)) continue;
      const detail = `The log has dropped its first ${partition.ends.first} records. Events ${from} ${toTime(beginsAt)} may be lost.`;
      this.#lose('log-begins-later', `${topicOf(this.#service.name)}/${partition.ends.partition}`, detail);
      isCut = true;
    }
    return isCut;
  }

  #lose(kind: Loss['kind'], subject: string, detail: string): void {
    this.#run.findings.lost({ kind, service: this.#service.name, subject, detail });
  }
}

/** Each partition has its events without a gap, so the one that ends first shows how far the log is surely complete. */
function reachOfLog(newest: number[], since = 0): Pick<DatabaseReport, 'knownUntil' | 'completeUntil'> {
  const known = Math.max(0, ...newest);
  const complete = Math.min(known, Math.max(since, Math.min(...newest)));
  return { ...(known > 0 && { knownUntil: toTime(known) }), ...(complete > 0 && { completeUntil: toTime(complete) }) };
}

function countByCause(all: Damage[]): NonNullable<DatabaseReport['leftOut']> {
  return Object.fromEntries([...Map.groupBy(all, ({ why }) => why)].map(([why, own]) => [why, own.length]));
}

function describeDamage({ why, from, to }: Damage): string {
  const versions = from === to ? `version ${from}` : `versions ${from} to ${to}`;
  return why === 'gap'
    ? `The log has ${versions}, but neither it nor the store has version ${from - 1}.`
    : `Version ${from} was used twice. The store keeps its own events, and the log has others as ${versions}.`;
}

function toTime(epochMs: number): string {
  return new Date(epochMs).toISOString();
}
