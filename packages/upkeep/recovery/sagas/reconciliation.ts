import { settleAll } from '@tradewind/chassis/settle-all.ts';
import { outcomeOf } from '@tradewind/core/sagas/domain/state.ts';
import { eventsReadBy, qualifiedName } from '@tradewind/core/sagas/needs.ts';
import type { TimerData } from '@tradewind/core/sagas/timer.ts';
import { readBacklog } from '@tradewind/event-store/backlog.ts';
import type { Timer } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { findCompleteFrom } from '../events/topic.ts';
import { outboxRows } from '../log/pages.ts';
import type { Run } from '../run.ts';
import { attempt } from './attempt.ts';
import { catchUp } from './catch-up.ts';
import { compensate, LOST_DETAIL } from './compensate.ts';
import { finishCommit } from './finish-commit.ts';
import { Investigation } from './investigation.ts';
import { listKinds, RECOVERY, WIDTH, type LoadedSaga, type SagaKind } from './kind.ts';
import { readPublished } from './published.ts';
import { wasSent, type Evidence, type Trace } from './trace.ts';
import { readDeadLetters, readQueue, readUnlessDrained } from './waiting-commands.ts';

/** How far a saga's consumer is assumed to have lagged behind the log, at most, when its database was backed up. */
const CONSUMER_LAG_MS = 60_000;

/** The times that a reconciliation goes by, in epoch milliseconds. */
export interface Times {
  /**
   * A saga with messages from this time on is left alone, since services may still be working on it. Infinity if none
   * runs.
   */
  settledBefore: number;
  /** When the recovery began, also if that was in a run that was interrupted. */
  begunAt: number;
  /** Returns the time to which a service's database was restored: that of its newest event before the recovery. */
  sinceOf(service: string): number;
  /** The latest horizon of retention in any service. */
  expiredBefore?: number;
}

/** Compares all sagas with what their participants have done, after the stores were brought up to date from the log. */
export class Reconciliation {
  readonly #run: Run;
  readonly #times: Times;
  readonly #all: Investigation[];
  /** The rows of each service's outbox whose commands have been answered. */
  readonly #sent = new Map<string, number[]>();
  /** The ids of the events that wait in an outbox. */
  readonly #unpublished = new Set<string>();

  constructor(run: Run, times: Times) {
    this.#run = run;
    this.#times = times;
    this.#all = listKinds(run)
      .filter(({ service }) => run.has('sagas', service.name))
      .map((kind) => new Investigation(kind, run.options.scope?.held.length === 0));
  }

  droppedCommands(service: string): number {
    return this.#sent.get(service)?.length ?? 0;
  }

  async repair(): Promise<void> {
    if (this.#run.options.scope && this.#all.length === 0) return;
    const startedAt = this.#run.options.runtime.clock.now();
    for (const investigation of this.#all) await this.#findOpen(investigation);
    // A command goes from the outbox to a queue, perhaps to a backlog, and then becomes an event. Reading in that order misses none.
    const waiting = await this.#readOutboxes();
    await this.#readQueues();
    await this.#readAnswers(waiting);
    await this.#readUnpublished();
    for (const investigation of this.#all) {
      await this.#readSagas(investigation, startedAt);
      await this.#repairAll(investigation);
    }
  }

  get #isAlone(): boolean {
    return this.#times.settledBefore === Infinity;
  }

  /**
   * Finds the open sagas by their timers, and completes the last commit of those that were just recovered from the log.
   */
  async #findOpen(investigation: Investigation): Promise<void> {
    const { kind } = investigation;
    const look = async (timer: Timer) => {
      const { id = timer.id, recovered } = timer.data as TimerData;
      const finish = async () => finishCommit(kind, await kind.load(id));
      if (!recovered || (await attempt(kind, id, finish))) investigation.follow(id);
    };
    for await (const page of kind.timers()) await settleAll(page.map(look));
  }

  /** @returns the outbox rows of unsent commands, by command id. */
  async #readOutboxes(): Promise<Map<string, { service: string; id: number }[]>> {
    const waiting = new Map<string, { service: string; id: number }[]>();
    for (const { name: service, store } of this.#run.storing) {
      if (!this.#run.has('sagas', service)) continue;
      const commands: Envelope[] = [];
      for await (const { id, envelope } of outboxRows(store, 'tasks')) {
        commands.push(envelope);
        waiting.set(envelope.id, [...(waiting.get(envelope.id) ?? []), { service, id }]);
      }
      for (const investigation of this.#all) await investigation.noteCommands(commands);
    }
    return waiting;
  }

  /** This follows the answers, so that each of those is either in the log or among the unpublished. */
  async #readUnpublished(): Promise<void> {
    for (const { store } of this.#run.storing)
      for await (const { envelope } of outboxRows(store, 'log')) this.#unpublished.add(envelope.id);
  }

  async #readQueues(): Promise<void> {
    const { services, options, dryRun } = this.#run;
    const watch = { ...options.runtime, signal: options.signal };
    const steps = this.#all.flatMap(({ kind }) => [...kind.definition.steps.values()]);
    const commands = new Set(steps.flatMap((step) => (step.kind === 'command' ? [step.send] : [])));
    const read = async ({ service, queue }: { service: string; queue: string }): Promise<Envelope[]> => {
      const tasks = services.find(({ name }) => name === service)?.ports.tasks;
      if (!tasks) return [];
      const dead = await readDeadLetters(tasks, queue);
      if (!options.isAlone && (dryRun || !this.#isAlone)) return dead;
      const isIdle = options.isAlone || this.#run.has('held', service);
      const { messages, unread } = await (isIdle ? readQueue : readUnlessDrained)(tasks, queue, watch);
      if (unread > 0) this.#noteUnread(service, queue, unread);
      return [...dead, ...messages];
    };
    const reading = [...commands].map(read);
    await settleAll(reading);
    const envelopes = (await Promise.all(reading)).flat();
    for (const investigation of this.#all) await investigation.noteCommands(envelopes);
    for (const { service, queue } of commands) await this.#noteBacklog(service, queue);
  }

  async #noteBacklog(service: string, queue: string): Promise<void> {
    const store = this.#run.storeOf(service)?.store;
    for await (const page of store ? readBacklog(store, queue) : []) {
      const envelopes = page.map(({ task }) => task.envelope);
      for (const investigation of this.#all) await investigation.noteCommands(envelopes);
    }
  }

  #noteUnread(service: string, queue: string, count: number): void {
    const { options, findings } = this.#run;
    if (options.scope?.onUnread) return options.scope.onUnread();
    const detail = `${count} of its commands could not be read. Recover again once they are handled.`;
    findings.lost({ kind: 'not-undone', service, subject: queue, detail });
  }

  /** Reads the events of a service from its store. A short recovery, and one of another release, reads its topic. */
  #eventsOf(service: string, kind: SagaKind): AsyncIterable<Envelope[]> {
    return this.#readsStoreOf(service) ? this.#run.events(service) : readPublished(this.#run, kind, service);
  }

  #readsStoreOf(service: string): boolean {
    return !this.#run.options.scope && this.#run.storeOf(service) !== undefined;
  }

  /** Reads the answers, and takes the commands that have one out of the outboxes. */
  async #readAnswers(waiting: Map<string, { service: string; id: number }[]>): Promise<void> {
    const noteSent = ({ causationid }: Envelope) => {
      for (const { service, id } of waiting.get(causationid) ?? [])
        this.#sent.set(service, [...(this.#sent.get(service) ?? []), id]);
      waiting.delete(causationid);
    };
    const note = async (pages: AsyncIterable<Envelope[]>, concerned: Investigation[]) => {
      for await (const page of pages) {
        for (const investigation of concerned) await investigation.noteAnswers(page);
        if (this.#isAlone) page.forEach(noteSent);
      }
    };
    for (const { name } of this.#all.length + waiting.size > 0 ? this.#run.storing : [])
      if (this.#readsStoreOf(name)) await note(this.#run.events(name), this.#all);
    for (const each of this.#all)
      for (const name of new Set(eventsReadBy(each.kind.definition).map(({ service }) => service)))
        if (!this.#readsStoreOf(name)) await note(readPublished(this.#run, each.kind, name), [each]);
    // Answered commands are removed: inbox rows get pruned, so an old command that is sent again could take effect
    // twice.
    for (const [service, sentTasks] of this.#sent) await this.#run.storeOf(service)?.store.takeBack({ sentTasks });
  }

  /**
   * Reads the events that start sagas. It also checks the sagas' own events for steps that are recorded as done, but of
   * which the participant has no event.
   */
  async #readSagas(investigation: Investigation, startedAt: number): Promise<void> {
    const { service, definition } = investigation.kind;
    const from = this.#times.sinceOf(service.name) - CONSUMER_LAG_MS;
    for (const name of new Set([service.name, ...definition.triggers.map(({ event }) => event.service)]))
      for await (const page of this.#eventsOf(name, investigation.kind)) {
        await investigation.noteTriggers(page, from);
        if (name === service.name) page.forEach((event) => this.#check(investigation, event, startedAt));
      }
  }

  #check(investigation: Investigation, envelope: Envelope, startedAt: number): void {
    const { kind } = investigation;
    const id = kind.idIn(envelope.subject);
    const time = Date.parse(envelope.time);
    if (id === undefined || (time >= startedAt && this.#run.dryRun)) return;
    if (envelope.streamversion === 1 && envelope.causationid === RECOVERY && time >= this.#times.begunAt)
      kind.lost(id, 'saga', LOST_DETAIL);
    this.#checkAnswer(investigation, id, envelope);
    this.#checkRejection(investigation, id, envelope);
    investigation.noteSagaEvent(id, envelope);
  }

  /** Whether a participant's answer must be among the events that were read, if an event of a saga rests on it. */
  #expectsAnswer({ service: { name } }: SagaKind, participant: string, envelope: Envelope): boolean {
    const [time, start] = [Date.parse(envelope.time), this.#run.startOf(name)];
    // A restore may bring back a saga whose answers another service has let expire.
    if (time < (this.#times.expiredBefore ?? 0)) return false;
    if (!start) return this.#run.storeOf(participant) !== undefined;
    // A whole log lacks no answer that a saga has read there. Only its own service can answer it within a commit.
    return participant === name && this.#run.has('held', name) && time > Math.max(start.at, this.#times.sinceOf(name));
  }

  /** A participant that has lost its rejection decides anew on a copy of the command, and may then accept it. */
  #checkRejection(investigation: Investigation, id: string, envelope: Envelope): void {
    const { kind } = investigation;
    if (envelope.causationid === RECOVERY) return;
    for (const instance of investigation.findLostRejections(id, envelope)) {
      const participant = kind.commandStep(instance)?.send.service ?? '';
      if (!this.#expectsAnswer(kind, participant, envelope)) continue;
      const detail = `The saga has the step ${instance} as rejected, but ${participant} has no event of that. A copy of the command still waits, and may take effect.`;
      kind.lost(id, 'effect', detail);
    }
  }

  #checkAnswer(investigation: Investigation, id: string, envelope: Envelope): void {
    const { kind } = investigation;
    const { step, instance = '' } = kind.stepDoneIn(envelope) ?? {};
    if (!step || !this.#expectsAnswer(kind, step.send.service, envelope)) return;
    if (investigation.hasAnswer(id, instance) || investigation.hasAnswer(id, step.name)) return;
    investigation.cases.get(id)?.lostSteps.push(instance);
    const detail = `The saga has the step ${instance} as done at ${envelope.time}, but ${step.send.service} has no event of it.`;
    kind.lost(id, 'effect', detail);
  }

  async #repairAll({ kind, cases }: Investigation): Promise<void> {
    if (cases.size === 0) return;
    const logCompleteFrom = await findCompleteFrom(kind.service);
    const aside = (await kind.service.ports.lot?.aside(qualifiedName(kind.definition))) ?? [];
    // Sagas with a parked or dropped record are not repaired, since their later messages must not overtake that record.
    const parked = new Set(aside.map(({ key }) => key));
    const all = [...cases].filter(([id]) => !parked.has(id));
    for (let at = 0; at < all.length; at += WIDTH) {
      this.#run.checkSignal();
      const repairs = all
        .slice(at, at + WIDTH)
        .map(([id, evidence]) => attempt(kind, id, () => this.#repair(kind, id, evidence, logCompleteFrom)));
      await settleAll(repairs);
    }
  }

  async #repair(kind: SagaKind, id: string, evidence: Evidence, logCompleteFrom: number): Promise<void> {
    const saga = await kind.load(id);
    const { traces, trigger } = evidence;
    this.#markUnpublished(traces);
    const isAbsent = saga.state.status === 'absent';
    // The log will start this saga. Until then its event has only one copy, which another restore may take away.
    if (isAbsent && traces.length === 0 && trigger && this.#unpublished.has(trigger.envelope.id)) return;
    if (!isAbsent || trigger) {
      if (!this.#isMoving(kind, saga, evidence)) await catchUp(kind, saga, evidence, this.#asksAgain(evidence));
    } else if (traces.some(wasSent) && (await compensate(kind, id, traces, logCompleteFrom)))
      // The lost saga may have sent compensations already, so the recreated one gets their answers.
      await catchUp(kind, await kind.load(id), evidence, false);
  }

  #markUnpublished(traces: Trace[]): void {
    for (const trace of traces) if (this.#unpublished.has(trace.envelope.id)) trace.isUnpublished = true;
  }

  /** A saga that has not changed since the bookmark has lost no command, and a short recovery has not read its answers. */
  #asksAgain({ isRecent }: Evidence): boolean {
    return this.#isAlone && (!this.#run.options.scope || isRecent === true);
  }

  #isMoving(kind: SagaKind, { events, state }: LoadedSaga, { traces, trigger }: Evidence): boolean {
    // No service will tell the saga of a compensation that it has forgotten.
    if (outcomeOf(state) !== 'cancelled' && traces.some((trace) => kind.isCompensation(trace))) return false;
    const messages = [events.at(-1), trigger?.envelope, ...traces.map(({ envelope }) => envelope)];
    return messages.some((each) => each && Date.parse(each.time) >= this.#times.settledBefore);
  }
}
