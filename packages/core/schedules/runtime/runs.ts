import { isDeepStrictEqual } from 'node:util';
import { errorWithCauses } from '@tradewind/chassis/error-causes.ts';
import { withoutTexts } from '@tradewind/chassis/private-texts.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, OutgoingTask } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { aboutScoped, tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';
import { EventWriter } from '../../parts/own-events.ts';
import type { PartContext } from '../../parts/part.ts';
import { LONGEST_TIMER_MS, runIdOf, streamOf, type ScheduleTimer } from '../../parts/schedule-names.ts';
import { isSince, type Since } from '../../parts/runtime/first-start.ts';
import { readStreamId } from '../../parts/stream-id.ts';
import type { ScheduleDefinition } from '../definition.ts';
import { hasRunAt, isNews, scheduleEvents, scheduleFold } from '../events.ts';
import type { Running, ScheduleEvent, ScheduleState } from '../events.ts';
import { chooseTick, describeRule, ticksOf } from '../ticks.ts';
import { readSchedulePause } from './pause.ts';
import { prepareRun } from './prepare-run.ts';

const { ScheduleBegan, ScheduleChanged, ScheduleTicked, ScheduleEnded } = scheduleEvents;
const ownEvents = new Decoder<EventType>(Object.values(scheduleEvents.events));

/** A paused schedule looks again after as long as its tick has waited, within these bounds. */
const PAUSED = { leastMs: 10_000, mostMs: 3_600_000 };

type Loaded = VersionedState<ScheduleState>;

interface Commit {
  events?: ScheduleEvent[];
  tasks?: OutgoingTask[];
  causationid?: string;
  /** When to look at the schedule again, if not at its next tick. */
  dueAt?: number;
}

/**
 * Keeps the streams and timers of one schedule, and runs its ticks. The id of a run derives from its tick, so processes
 * that handle a tick at the same time, or again after a crash, start the same saga or send the same command.
 */
export class ScheduleRuns {
  readonly #definition: ScheduleDefinition;
  readonly #context: PartContext;
  readonly #states: Aggregates<ScheduleState, ScheduleEvent>;
  readonly #triggers: Decoder<EventType>;
  /**
   * While this process gives the stored schedules its rule: the time from which that rule holds. At other times the
   * process follows the stored rule, which may be that of a newer release.
   */
  #adoptsFrom: number | undefined;
  #hasWarned = false;
  /** The redacted error of the last run that has failed in this process, until that run succeeds. */
  #failure: { id: string; error: string } | undefined;

  constructor(definition: ScheduleDefinition, context: PartContext) {
    const { each } = (this.#definition = definition);
    this.#context = context;
    this.#adoptsFrom = this.#now;
    this.#triggers = new Decoder(each ? [each.startOn, ...each.endOn] : []);
    this.#states = new Aggregates({
      store: context.store,
      ...context.runtime,
      decider: scheduleFold,
      decode: (envelope) => ownEvents.decode(envelope) as ScheduleEvent,
      snapshotSchema: 'schedule.1',
      // A stream that has expired may begin again, and reach the version of a cached state.
      cacheSize: context.retention ? 0 : 1_000,
      cacheBudget: context.sharedProcess?.cacheBudget,
    });
  }

  /** Begins a schedule of the whole system, unless it runs already. */
  begin(): Promise<void> {
    const { name, rule } = this.#definition;
    return this.#change(name, async (before) => {
      const began = this.#now;
      const events = [ScheduleBegan({ rule, began, next: ticksOf(rule, began)(began) })];
      if (!before.state.running) await this.#commit(name, before, { events });
    });
  }

  /** Runs the next tick that is due by `until`, if any, and sets the timer again. */
  handleTimer(id: string, until: number): Promise<void> {
    return this.#change(id, async (before) => {
      if (await this.#tick(id, before, until)) return;
      const lateMs = this.#now - (before.state.running?.next ?? Infinity);
      const waitMs =
        lateMs >= 0 && (await this.#isPaused(id)) ? Math.min(Math.max(lateMs, PAUSED.leastMs), PAUSED.mostMs) : 1_000;
      await this.#commit(id, before, lateMs >= 0 ? { dueAt: this.#now + waitMs } : {});
    });
  }

  /** Sets a timer back to its tick, since a pause has put it off. */
  wake(id: string): Promise<void> {
    return this.#change(id, async (before) => void (await this.#commit(id, before, {})));
  }

  async load(id: string): Promise<ScheduleState> {
    return (await this.#states.loadOne(streamOf(this.#definition.name, id), true)).state;
  }

  get lastError(): string | undefined {
    return this.#failure?.error;
  }

  /** The schedules of a suspended tenant do not tick. A schedule of the whole system belongs to no tenant. */
  async isSuspended(id: string): Promise<boolean> {
    return this.#definition.each !== undefined && (await this.#context.isTenantSuspended?.(tenantOf(id))) === true;
  }

  /** Lets the declared rule hold from now on, unless it holds from an earlier time already. */
  beginAdoption(): void {
    this.#adoptsFrom ??= this.#now;
  }

  endAdoption(): void {
    this.#adoptsFrom = undefined;
  }

  /**
   * Gives a running schedule the declared rule.
   * @returns false if a tick of the former rule must run first. The rule then changes with the last such tick.
   */
  async adoptRule(id: string): Promise<boolean> {
    let isDone = true;
    await this.#change(id, async (before) => {
      const { running } = before.state;
      const events = running ? this.#adoptionOf(running) : [];
      isDone = !running || this.#endOfRule(running) === Infinity || events.length > 0;
      if (events.length > 0) await this.#commit(id, before, { events });
    });
    return isDone;
  }

  /** Whether a stream is that of a running schedule of the whole system, which no event has started. */
  async isOfSystem(id: string): Promise<boolean> {
    const { running } = await this.load(id);
    return running !== undefined && running.event === undefined;
  }

  retire(id: string): Promise<void> {
    return this.#change(id, async (before) => {
      await this.#commit(id, before, { events: before.state.running ? [ScheduleEnded({})] : [] });
    });
  }

  /**
   * Starts or ends the schedule of the id that an event names, after the ticks that were due before the event.
   * @param since the schedule's first start. An older event gets no ticks for the time before that.
   */
  async handleEvent(record: LogRecord, since: Since): Promise<void> {
    const { envelope } = record;
    const { rule, each } = this.#definition;
    if (!each) return;
    const { id: causationid, source, subject, streamversion: version = 1, partitionkey, type, data } = envelope;
    const id = readStreamId(this.#triggers.check(envelope).data, each.key, envelope.tenant);
    const at = Date.parse(envelope.time);
    const trigger = { stream: `${source}/${subject}`, version, key: `${source}/${partitionkey}`, at };
    const firstTick = () => (each.atStart && isSince(record, since) ? at : ticksOf(rule, at)(Math.max(at, since.at)));
    const event =
      this.#triggers.find(envelope) === each.startOn
        ? ScheduleBegan({ rule, began: at, next: firstTick(), event: { type, data }, trigger })
        : ScheduleEnded({ trigger });
    await this.#change(id, async (loaded) => {
      if (!isNews(loaded.state, trigger)) return;
      const before = await this.#catchUp(id, loaded, Math.min(at, this.#now));
      await this.#commit(id, before, { events: [event], causationid });
    });
  }

  get #now(): number {
    return this.#context.runtime.clock.now();
  }

  async #isPaused(id: string): Promise<boolean> {
    return (
      (await this.isSuspended(id)) ||
      (await readSchedulePause(this.#context.store, this.#definition.name)) !== undefined
    );
  }

  async #change(id: string, work: (before: Loaded) => Promise<void>): Promise<void> {
    const stream = streamOf(this.#definition.name, id);
    await retryOnConflict(this.#context.runtime, async () => work(await this.#states.loadOne(stream, true)));
  }

  async #catchUp(id: string, loaded: Loaded, until: number): Promise<Loaded> {
    for (let before = loaded; ;) {
      const after = await this.#tick(id, before, until);
      if (!after) return before;
      before = after;
    }
  }

  /** @returns undefined if no tick may run by `until`, and the rule stays. */
  async #tick(id: string, before: Loaded, until: number): Promise<Loaded | undefined> {
    const { running } = before.state;
    if (!running) return undefined;
    const adoption = this.#adoptionOf(running);
    if (adoption.length > 0) return this.#commit(id, before, { events: adoption });
    if (running.next === null || running.next > until || (await this.#isPaused(id))) return undefined;
    this.#warnOfOtherRule(running);
    const times = { first: running.next, until: Math.min(until, this.#endOfRule(running)), now: this.#now };
    const tick = chooseTick(ticksOf(running.rule, running.began), this.#definition.missed, times);
    const { at, next } = tick;
    const runs = tick.runs && !hasRunAt(before.state, at);
    const tasks = runs ? await this.#run(id, running, at) : [];
    const events = [ScheduleTicked({ at, ran: runs, next }), ...this.#adoptionOf({ ...running, next })];
    return this.#commit(id, before, { events, tasks });
  }

  /** Returns the last time at which the stored rule of a schedule holds. */
  #endOfRule({ rule, began }: Running): number {
    if (this.#adoptsFrom === undefined || isDeepStrictEqual(rule, this.#definition.rule)) return Infinity;
    return Math.max(this.#adoptsFrom, began);
  }

  /** Returns the event that changes a schedule's rule, once the former rule has no tick left. */
  #adoptionOf(running: Running): ScheduleEvent[] {
    const { rule } = this.#definition;
    const end = this.#endOfRule(running);
    if ((running.next ?? Infinity) <= end) return [];
    // An old process may have run ticks since, and no tick may lie before one that has run.
    const hasTickedSince = ticksOf(running.rule, running.began)(end) !== running.next;
    const next = ticksOf(rule, running.began)(hasTickedSince ? Math.max(end, this.#now) : end);
    return [ScheduleChanged({ rule, next })];
  }

  #warnOfOtherRule({ rule }: Running): void {
    const { name, rule: declared } = this.#definition;
    if (this.#hasWarned || this.#adoptsFrom !== undefined || isDeepStrictEqual(rule, declared)) return;
    this.#hasWarned = true;
    this.#context.runtime.logger.warn(
      { schedule: name },
      `the schedule ${name} ticks by "${describeRule(rule)}" (${rule.zone}), which another release has stored: if that release is gone, restart this process`,
    );
  }

  /**
   * Starts the saga of a tick, before the tick is stored.
   * @returns the command to store with the tick, for a schedule that sends one.
   */
  async #run(id: string, running: Running, at: number): Promise<OutgoingTask[]> {
    const { name, each } = this.#definition;
    const tick = { runId: runIdOf(name, each && unscopedId(id), at), at: new Date(at).toISOString() };
    const schedule = { definition: this.#definition, context: this.#context, id, running };
    try {
      const { tasks, start } = prepareRun(schedule, tick, 'tick');
      if (start) await start();
      if (this.#failure?.id === id) this.#failure = undefined;
      return tasks;
    } catch (error) {
      this.#failure = { id, error: errorWithCauses(withoutTexts(error, running.event?.data)) };
      throw error;
    }
  }

  async #commit(id: string, before: Loaded, { events = [], tasks, causationid, dueAt }: Commit): Promise<Loaded> {
    const { stream, version: expected } = before;
    const after = this.#states.evolve(before, events);
    const writer = new EventWriter(this.#context, id, { ...aboutScoped(id), causationid: causationid ?? stream });
    const written = events.map(({ type, data }) => writer.message(scheduleEvents[type], data));
    const timers = this.#timerOf(id, after, dueAt);
    await this.#context.store.append([{ stream, expected, events: written }], { timers, tasks });
    this.#states.cacheCommitted(before, after);
    return after;
  }

  #timerOf(id: string, { stream, state }: Loaded, dueAt: number | undefined): AppendEffects['timers'] {
    if (!state.running) return { clear: [stream] };
    const { rule, next } = state.running;
    const tick = next ?? Number.MAX_SAFE_INTEGER;
    const data: ScheduleTimer = { saga: '', schedule: this.#definition.name, id, tick, rule };
    return { set: [{ id: stream, dueAt: dueAt ?? Math.min(tick, this.#now + LONGEST_TIMER_MS), data }] };
  }
}
