import type { Edition, Saga } from '../design/design.ts';
import { partNamed, partsOf, publishes, REASONS, targetsOf } from '../design/lookups.ts';
import { commit, START, walk, type Course, type SentCommand, type Setting } from './courses.ts';
import { answerTo, Effects, takeAnswer } from './effects.ts';
import { describeFact, type Fact } from './facts.ts';
import { traitsOf, type Finding, type Observed } from './observed.ts';
import { listSignals, listStarts, type Start } from './saga-runs.ts';

/** What the route of a saga shows. */
interface Progress {
  status: string;
  outcome?: 'confirmed' | 'cancelled';
  reason?: string;
}

/** The rules about the time of signals. Without the one that a saga breaks, the model explains it. */
type Rule = 'an-event-in-time-is-not-lost' | 'an-event-ends-only-its-own-wait';
const RULES: Rule[] = ['an-event-in-time-is-not-lost', 'an-event-ends-only-its-own-wait'];

/** Each saga that had a cause has started, and has gone one of the ways that the model allows. */
export function* judgeSagas(observed: Observed, effects: Effects): Iterable<Finding> {
  for (const saga of partsOf(observed.design, 'saga')) {
    const targets = targetsOf(saga);
    for (const start of listStarts(observed, saga)) {
      const { tenant, input } = start;
      const isOwn = (fact: Fact) =>
        fact.tenant === tenant && fact.data.mark === input.mark && fact.data.path === `${input.path}>${fact.part}`;
      const facts = effects.takeAll((fact) => isOwn(fact) && [saga.name, ...targets].includes(fact.part));
      yield* new SagaRun(observed, saga, start, facts).judge();
    }
  }
}

class SagaRun {
  readonly #observed: Observed;
  readonly #saga: Saga;
  readonly #start: Start;
  /** The saga's own events, and the answers to its commands. */
  readonly #facts: Fact[];

  constructor(observed: Observed, saga: Saga, start: Start, facts: Fact[]) {
    this.#observed = observed;
    this.#saga = saga;
    this.#start = start;
    this.#facts = facts;
  }

  *judge(): Iterable<Finding> {
    const { name: part, startOn } = this.#saga;
    const { caseId } = this.#start.input;
    const progress = this.#readProgress();
    if (!progress)
      return yield { oracle: 'each-cause-has-its-effect', part, detail: `the saga ${caseId} has not started` };
    yield* this.#judgeUndos();
    yield* this.#judgeToldOutcome(progress);
    if (this.#isExplained(progress)) return;
    const { status, outcome = 'open', reason = 'no reason' } = progress;
    const events = this.#facts.map(describeFact).join('; ');
    yield {
      oracle: RULES.find((rule) => this.#isExplained(progress, rule)) ?? 'sagas-follow-their-steps',
      part,
      detail: `the saga ${caseId} is ${status} and ${outcome} for ${reason}, with the events [${events}]`,
      traits: traitsOf({ 'starts-on-an-event': startOn }),
    };
  }

  #readProgress(): Progress | undefined {
    const { tenant, input } = this.#start;
    const reading = this.#observed.readings.find(
      ({ part, about, request }) => part === this.#saga.name && about === input.caseId && request.tenant === tenant,
    );
    return reading?.reply.status === 200 ? (JSON.parse(reading.reply.text) as Progress) : undefined;
  }

  /** A start that has waited is told the outcome that the saga ends with. */
  *#judgeToldOutcome({ outcome }: Progress): Iterable<Finding> {
    const { name: part } = this.#saga;
    const { mark } = this.#start.input;
    const start = this.#observed.exchanges.find(({ action, data }) => action.part === part && data.mark === mark);
    if (start?.action.does !== 'do' || start.reply.status !== 200) return;
    const told = (JSON.parse(start.reply.text) as Progress).outcome;
    if (told !== outcome)
      yield { oracle: 'a-told-outcome-holds', part, detail: `${mark} was told ${told}, and its saga is ${outcome}` };
  }

  /** An undo has the data of its step. The other fields are part of the identity by which an event is claimed. */
  *#judgeUndos(): Iterable<Finding> {
    const ofSteps = this.#facts.filter(({ part }) => part !== this.#saga.name);
    for (const undo of ofSteps.filter(({ verb }) => verb === 'Undid')) {
      const fees = ofSteps.filter(({ verb, part }) => verb === 'Did' && part === undo.part).map(({ data }) => data.fee);
      if (fees.length === 0 || fees.includes(undo.data.fee)) continue;
      const detail = `${describeFact(undo)} has the fee ${undo.data.fee}, and its step had ${fees.join(' and ')}`;
      yield { oracle: 'an-undo-matches-its-step', part: this.#saga.name, detail };
    }
  }

  /** @param waived a rule that need not hold. */
  #isExplained(progress: Progress, waived?: Rule): boolean {
    const editions: Edition[] = this.#observed.design.release ? ['old', 'new'] : ['old'];
    const courses = editions.flatMap((edition) => walk(this.#saga.steps, START, this.#settingOf(edition, waived)));
    return this.#fitting(courses, progress, waived).some((commands) => this.#hasEventsOf(commands, progress));
  }

  #settingOf(edition: Edition, waived: Rule | undefined): Setting {
    const { design, beatMs, skewMs, operatorsCancel, absent = [] } = this.#observed;
    const { tenant, input, earliest } = this.#start;
    const signalOf: Setting['signalOf'] = (entry, { early, ignores }, { roundMs, deadlineMs }) => {
      const signals = listSignals(this.#observed, this.#start, entry, early)
        .filter(({ amount }) => amount !== ignores)
        .filter(({ storedBy }) => roundMs === 0 || storedBy + skewMs >= earliest + roundMs || waived === RULES[1]);
      const { service } = partNamed(design, entry);
      const mayBeUnpublished = service !== this.#saga.service && absent.includes(service);
      const isInTime = (storedBy: number) =>
        deadlineMs === Infinity || (!mayBeUnpublished && storedBy + skewMs < earliest + deadlineMs);
      if (waived !== RULES[0] && signals.some(({ storedBy, isOwed }) => isOwed && isInTime(storedBy))) return 'must';
      return signals.length > 0 ? 'may' : 'never';
    };
    return { design, edition, beatMs, tenant, input, round: 1, roundMs: 0, sentBefore: 0, operatorsCancel, signalOf };
  }

  /** Lists the commands of each course that ends as the saga has. */
  #fitting(all: Course[], { status, outcome, reason = '' }: Progress, waived: Rule | undefined): SentCommand[][] {
    const toVoid = (commands: SentCommand[]) => commands.map((command) => ({ ...command, isVoid: true }));
    if (outcome && status !== 'ended') return [];
    if (outcome === 'cancelled' && this.#isInterruptedFor(reason))
      return all.map((course) => toVoid(this.#sentUntil(reason, course)));
    const replies = this.#countReplies();
    const courses = all.filter((course) => course.replies === replies);
    const cause = reason.endsWith('-rejected') || reason === REASONS.rejected ? 'rejected' : reason;
    if (outcome === 'cancelled')
      return courses.filter(({ reasons }) => reasons.includes(cause)).map(({ commands }) => toVoid(commands));
    if (this.#wasCancelled()) return [];
    return courses
      .filter(({ reasons, isWaiting }) => reasons.length === 0 && !isWaiting === (outcome === 'confirmed'))
      .filter(
        (course) =>
          waived === RULES[0] || !this.#isSignalledBefore(course.isWaiting ? Infinity : commit(course).committedMs!),
      )
      .map(({ commands }) => commands);
  }

  /** Lists the commands that a course may have sent before it was interrupted. An operator can cancel it after its cutoff too. */
  #sentUntil(reason: string, { commands, sentBeforeCutoff }: Course): SentCommand[] {
    const isByCaller = reason === 'requested' && this.#wasCancelled() && !this.#observed.operatorsCancel;
    return commands.slice(0, isByCaller ? sentBeforeCutoff : undefined).filter(({ isFinal }) => !isFinal);
  }

  #countReplies(): number {
    const { tenant, input } = this.#start;
    return this.#observed.facts
      .filter(({ verb, part }) => verb === 'Replied' && part === this.#saga.name)
      .filter((fact) => fact.tenant === tenant && fact.data.caseId === input.caseId).length;
  }

  #isInterruptedFor(reason: string): boolean {
    if (reason === REASONS.signalled) return this.#cancellingSignals().length > 0;
    return reason === 'requested' && (this.#wasCancelled() || this.#observed.operatorsCancel);
  }

  /** Whether a client was told that its cancellation is accepted. */
  #wasCancelled(): boolean {
    const { tenant, input } = this.#start;
    return this.#observed.exchanges
      .filter(
        ({ action, reply }) => action.does === 'cancel' && action.part === this.#saga.name && reply.status === 202,
      )
      .some(({ request, data }) => request.tenant === tenant && data.caseId === input.caseId);
  }

  #cancellingSignals() {
    const { cancelOn } = this.#saga;
    return cancelOn ? listSignals(this.#observed, this.#start, cancelOn.part, cancelOn.early) : [];
  }

  #isSignalledBefore(ms: number): boolean {
    const by = ms === Infinity ? Infinity : this.#start.earliest + ms - this.#observed.skewMs;
    return this.#cancellingSignals().some(({ storedBy, isOwed }) => isOwed && storedBy < by);
  }

  /** Whether the saga's events are exactly those that these commands leave. */
  #hasEventsOf(commands: SentCommand[], { outcome }: Progress): boolean {
    const { design } = this.#observed;
    const effects = new Effects(this.#facts);
    const own = { to: this.#saga.name, tenant: this.#start.tenant, data: this.#start.input };
    const ends = { confirmed: ['Did'], cancelled: ['Undid'], open: [] } as const;
    const published = publishes(design, this.#saga) ? (['Started', ...ends[outcome ?? 'open']] as const) : [];
    return (
      published.every((verb) => effects.take(verb, own)) &&
      commands.filter(({ isVoid }) => !isVoid).every((command) => takeAnswer(design, effects, command)) &&
      commands.filter(({ isVoid }) => isVoid).every((command) => this.#takeVoid(effects, command)) &&
      effects.left.length === 0
    );
  }

  /** Claims what a void command has left. @returns false if it was done and not undone. */
  #takeVoid(effects: Effects, command: SentCommand): boolean {
    const { design } = this.#observed;
    const answer = answerTo(design, command);
    if (answer === 'Did') return !effects.take('Did', command) || !command.hasUndo || !!effects.take('Undid', command);
    if (answer === 'Denied') effects.take('Denied', command);
    // A worker that returns no event has made its call.
    if (answer === 'silence' && command.hasUndo && partNamed(design, command.to).kind === 'worker')
      effects.take('Undid', command);
    return true;
  }
}
