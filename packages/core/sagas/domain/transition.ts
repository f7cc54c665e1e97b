import type { WireMessage } from '@tradewind/messages/codec.ts';
import { fold } from '@tradewind/messages/decider.ts';
import { earlyEventsOf, keepEarly, toEarlyInput } from './early-events.ts';
import { engine, type EngineEvent, type Plan } from './events.ts';
import { cancelsFor, flowOf, hasTrait } from './flow.ts';
import type { SagaInput, SagaRules, StepRule } from './inputs.ts';
import { baseOf, names, suffixOf } from './instance.ts';
import { ignoredAfter } from './rounds.ts';
import {
  absent,
  decisionOf,
  evolve,
  isDone,
  isFinished,
  isHeld,
  itemKeyOf,
  keptFor,
  pendingSteps,
  sentPivotOf,
  underway,
  type Cancellation,
  type PendingStep,
  type SagaState,
  type Underway,
} from './state.ts';

export type { SagaInput, SagaRules, StepRule };

/** Everything that follows from one input, to be committed atomically. */
export interface Transition {
  events: EngineEvent[];
  after: SagaState;
  /** The steps that begin, or whose commands are sent again. */
  asked: PendingStep[];
  /** The outcome, if this transition decides it. */
  conclusion?: Conclusion;
  /** The change to the saga's single timer, which either waits for its steps or reminds of a failed compensation. */
  timer?: 'await' | 'remind' | 'clear';
}

export type Conclusion = { outcome: 'confirmed' } | ({ outcome: 'cancelled' } & Cancellation);

const decider = { evolve, initial: absent };

/** The most early events that a saga keeps. No saga has as many waits. */
const MAX_KEPT = 2_000;

/** Later resends only move the timer, so that the stream of a saga does not grow while it waits. */
const LAST_RECORDED_ATTEMPT = 6;

/** Computes a saga's reaction to an input. An input that is late, repeated or out of date changes nothing. */
export function transition(input: SagaInput, before: SagaState, rules: SagaRules): Transition {
  const decided = decide(input, before, rules);
  let turned = fold(decider, decided, before);
  for (let next = proceed(turned, rules); next; next = proceed(turned, rules)) {
    decided.push(next);
    turned = evolve(turned, next);
  }
  const conclusion = conclusionOf(before, turned);
  if (conclusion?.outcome === 'confirmed' && rules.cancelledFor !== undefined)
    return transition(cancelInstead(input, { reason: rules.cancelledFor }), before, rules);
  const ending = decided.length > 0 ? endIfDone(turned) : [];
  const events = [...decided, ...ending];
  const after = fold(decider, ending, turned);
  // A command that has expired, and still has the same attempt, is sent again without an event.
  const isResent = (each: PendingStep) => hasExpired(input, each) && rules.ruleOf(each.step).kind === 'command';
  const asked = pendingSteps(after).filter((each) => !includesAttempt(pendingSteps(before), each) || isResent(each));
  const timer = timerChange(input, { events, after, asked });
  return { events, after, asked, ...(conclusion && { conclusion }), ...(timer && { timer }) };
}

function cancelInstead(input: SagaInput, cancelled: Cancellation): SagaInput {
  return input.type === 'start' ? { ...input, cancelled } : { type: 'cancel', isDecided: true, ...cancelled };
}

/** Returns the next event that needs no input: a decision, or the end of a wait by an event that came early. */
function proceed(saga: SagaState, rules: SagaRules): EngineEvent | undefined {
  if (!('pending' in saga) || !saga.plan.flow) return undefined;
  if (saga.deciding !== undefined) return decideStep(saga, saga.deciding, rules);
  for (const { step } of saga.kept ? saga.pending : []) {
    const kept = keptFor(saga, step, (answer) => matches(saga, step, answer, rules));
    if (kept) return engine.SagaStepDone({ step, answer: kept.answer });
  }
  return undefined;
}

/** A saga keeps the plan that it started with, so a `match` that was added later does not apply to it. */
function matches(saga: Underway, step: string, event: WireMessage | undefined, rules: SagaRules): boolean {
  return !event || !hasTrait(saga.plan, step, 'match') || rules.matches?.(saga, step, event) === true;
}

function decideStep(saga: Underway, step: string, rules: SagaRules): EngineEvent {
  const decision = rules.decide?.(saga, step) ?? { invalid: 'its functions are unknown' };
  if ('invalid' in decision)
    return compensate(saga, { reason: `${baseOf(step)}-invalid`, detail: decision.invalid }, rules);
  const reason = cancelsFor(saga.plan, step, decision);
  if (reason !== undefined) return compensate(saga, { reason }, rules);
  return engine.SagaStepDecided({ step, ...decision, ...ignoredAfter(saga, step, decision, rules) });
}

function decide(input: SagaInput, saga: SagaState, rules: SagaRules): EngineEvent[] {
  switch (input.type) {
    case 'start':
      return start(input, saga, rules);
    case 'early':
      return keepEarly(input.event, saga, rules.now);
    case 'done':
      return done(input, underway(saga), rules);
    case 'rejected':
      return rejected(input, saga, rules);
    case 'timeout':
      return timedOut(input, saga, rules);
    case 'cancel':
      return cancel(input, saga, rules);
    case 'resume':
      return saga.status === 'compensation-failed' ? [engine.SagaResumed({ step: saga.step, by: input.by })] : [];
    case 'mend':
      return mend(input, underway(saga), rules);
  }
}

type Input<Type extends SagaInput['type']> = Extract<SagaInput, { type: Type }>;

/** Starts a saga, and gives it the events that have waited for that. */
function start({ input, plan, parent, owner, cancelled }: Input<'start'>, before: SagaState, rules: SagaRules) {
  if (before.status !== 'absent') return [];
  const early = earlyEventsOf(before, rules);
  const events: EngineEvent[] = [
    engine.SagaStarted({ input, plan, ...(parent && { parent }), ...(owner && { owner }), ...sinceOf(plan, rules) }),
  ];
  const why = cancelled ?? early.find(({ beforeStart }) => beforeStart.cancels)?.beforeStart.cancels;
  if (why) return [...events, engine.SagaCompensating({ ...why, steps: [] })];
  for (const each of early) {
    const saga = fold(decider, events, absent);
    events.push(...decide(toEarlyInput(each, saga, rules), saga, rules));
  }
  return events;
}

function sinceOf({ flow = {} }: Plan, { origin, now = 0 }: SagaRules): { since?: number } {
  return Object.values(flow).some(({ traits }) => traits.includes('child')) ? { since: origin?.time ?? now } : {};
}

function cancel(input: Input<'cancel'>, saga: SagaState, rules: SagaRules): EngineEvent[] {
  const refuses = isHeld(saga) || sentPivotOf(saga, rules.pivots) !== undefined;
  return saga.status === 'running' && (input.isDecided || !refuses) ? [compensate(saga, input, rules)] : [];
}

/**
 * Ends a step by hand. The step is undone like one without an answer even after a rejection, since its command may
 * still be under way. The rejection is stored after the cancellation, where it no longer lets the saga go on.
 */
function mend(
  { instance: step, outcome, answer, byHand }: Input<'mend'>,
  saga: Underway | undefined,
  rules: SagaRules,
) {
  if (!saga?.pending.some((each) => each.step === step)) return [];
  const ended = { step, ...(answer && { answer }), byHand };
  if (outcome === 'done') return [engine.SagaStepDone(ended)];
  const detail = `${step}: an operator has given a rejection as its answer`;
  const cancelling = outcome === 'rejected' ? failed({ step, detail, unclear: true }, saga, rules) : [];
  return [...cancelling, engine.SagaStepTolerated(ended)];
}

/**
 * Handles a completed step. An awaited event counts even if it comes before the saga reaches its step. A late success
 * of a compensation that had failed counts too.
 */
function done(input: Input<'done'>, saga: Underway | undefined, rules: SagaRules): EngineEvent[] {
  if (!saga) return [];
  const { ruleOf } = rules;
  const pending = saga.pending.find(
    (each) => names(input.step, each.step) && matches(saga, each.step, input.answer, rules),
  );
  if (!pending && saga.plan.flow) return keep(input, saga, ruleOf);
  const { step, answer } = { ...input, ...pending };
  const isExpected =
    pending !== undefined ||
    (saga.stages.some((steps) => steps.includes(step)) && !isDone(saga, step) && ruleOf(step).kind === 'event');
  return isExpected ? [engine.SagaStepDone({ step, ...(answer && { answer }) })] : [];
}

/** Keeps an early event in a saga that is no straight line, since it is not yet known which of its waits will run. */
function keep({ step, answer, rivals = [step] }: Input<'done'>, saga: Underway, ruleOf: SagaRules['ruleOf']) {
  if (!answer || (saga.kept?.length ?? 0) >= MAX_KEPT) return [];
  const isAhead = (name: string) =>
    saga.stages.some((stage) => stage.some((each) => baseOf(each) === name && !isDone(saga, each)));
  // A pending wait that has not matched the event never will, unless it is repeated.
  const hasRefused = (name: string) => name === step && saga.pending.some((each) => each.step === name);
  const steps = rivals.filter(
    (each) => isAhead(flowOf(saga.plan, each).within ?? each) && ruleOf(each).kind === 'event' && !hasRefused(each),
  );
  return steps.length > 0 ? [engine.SagaEventKept({ steps, answer })] : [];
}

function rejected(input: Input<'rejected'>, saga: SagaState, rules: SagaRules): EngineEvent[] {
  const { detail, resumed, unclear, tolerable } = input;
  const pending = pendingSteps(saga).find((each) => names(input.step, each.step));
  if (!pending || !('pending' in saga) || (resumed ?? pending.resumed) !== pending.resumed) return [];
  const { step } = pending;
  // The pivot may have been done, so the saga waits for an operator to give its answer.
  if (unclear && sentPivotOf(saga, rules.pivots) === step) return [];
  if (tolerable && hasTrait(saga.plan, step, 'tolerated')) return [engine.SagaStepTolerated({ step, ...tolerable })];
  const item = itemKeyOf(saga, step);
  return failed({ step, detail: item === undefined ? detail : `item ${item}: ${detail}`, unclear }, saga, rules);
}

function failed({ step, detail, unclear }: Omit<Input<'rejected'>, 'type'>, saga: Underway, rules: SagaRules) {
  if (saga.status !== 'running') return [engine.SagaCompensationFailed({ step, detail })];
  const rule = rules.ruleOf(step);
  return 'reason' in rule ? [compensate(saga, { reason: rule.reason, detail }, rules, unclear ? undefined : step)] : [];
}

/**
 * Handles a timeout. A timer may be older than the latest attempt, so it applies only to the attempts that it was set
 * for.
 */
function timedOut(input: Input<'timeout'>, saga: SagaState, rules: SagaRules): EngineEvent[] {
  if (!('pending' in saga)) return [];
  const counted = { ...input, awaited: input.awaited.filter(({ excused }) => !excused) };
  const expired = saga.pending.filter((each) => hasExpired(counted, each));
  const detail = expired.map((each) => describeGivingUp(saga, each, rules.ruleOf(each.step))).find(Boolean);
  if (detail && saga.status === 'running') return [compensate(saga, { reason: 'step-timed-out', detail }, rules)];
  return expired.flatMap(({ step, attempt }): EngineEvent[] => {
    const rule = rules.ruleOf(step);
    if (rule.kind === 'command') {
      const isEndless = rule.attempts === Infinity || saga.status !== 'running';
      const isQuiet = isEndless && attempt >= LAST_RECORDED_ATTEMPT;
      return isQuiet ? [] : [engine.SagaStepResent({ step, attempt: attempt + 1 })];
    }
    if (rule.kind === 'time') return [engine.SagaStepDone({ step })];
    const isTolerated = hasDeadline(saga, step, rule) && hasTrait(saga.plan, step, 'tolerated');
    return isTolerated ? [engine.SagaStepTolerated({ step })] : [];
  });
}

function hasExpired(input: SagaInput, pending: PendingStep): boolean {
  return input.type === 'timeout' && input.awaited.some((each) => each.expired && includesAttempt([each], pending));
}

function describeGivingUp(saga: Underway, { step, attempt }: PendingStep, rule: StepRule): string | undefined {
  if (rule.kind === 'command' && attempt >= rule.attempts)
    return `${step}: no answer to ${attempt === 1 ? 'one attempt' : `${attempt} attempts`}`;
  const cancels = hasDeadline(saga, step, rule) && !hasTrait(saga.plan, step, 'tolerated');
  return cancels ? `${step}: it did not happen in time` : undefined;
}

function hasDeadline(saga: Underway, step: string, rule: StepRule): boolean {
  return (
    (rule.kind === 'event' || rule.kind === 'reply') && (rule.timeoutMs ?? decisionOf(saga, step)?.dueAt) !== undefined
  );
}

/**
 * Compensates the completed steps, last first. A step without an answer may still have been done, so it is undone too:
 * the participant then either finds something to undo, or rejects the step's command if that arrives later.
 */
function compensate(saga: Underway, why: Cancellation, rules: SagaRules, rejectedStep?: string): EngineEvent {
  const mayBeDone = new Set(
    [...saga.done.filter(({ tolerated }) => !tolerated), ...saga.pending].map(({ step }) => step),
  );
  const steps = saga.stages
    .flat()
    .filter((step) => step !== rejectedStep && mayBeDone.has(step))
    .flatMap((step) => compensationOf(saga.plan, step) ?? [])
    .reverse();
  const reason = rules.cancelledFor ?? why.reason;
  return engine.SagaCompensating({ reason, ...(why.detail !== undefined && { detail: why.detail }), steps });
}

/** Returns the instance that undoes an instance, if its step has a compensation. */
export function compensationOf({ undo }: Plan, instance: string): string | undefined {
  const step = baseOf(instance);
  return Object.hasOwn(undo, step) ? `${undo[step]}${suffixOf(instance)}` : undefined;
}

function endIfDone(saga: SagaState): EngineEvent[] {
  if (!isFinished(saga)) return [];
  return [engine.SagaEnded({ outcome: saga.status === 'compensating' ? 'cancelled' : 'confirmed' })];
}

function conclusionOf(before: SagaState, after: SagaState): Conclusion | undefined {
  if (before.status !== 'running' && before.status !== 'absent') return undefined;
  if (after.status === 'completing') return { outcome: 'confirmed' };
  return after.status === 'compensating' && after.cancellation
    ? { outcome: 'cancelled', ...after.cancellation }
    : undefined;
}

/**
 * Decides how the saga's timer changes. A timer that fired must be cleared or replaced; one that waits for other
 * answers stays.
 */
function timerChange(input: SagaInput, { events, after, asked }: Omit<Transition, 'timer'>): Transition['timer'] {
  if (events.length === 0 && input.type !== 'timeout') return undefined;
  if (after.status === 'compensation-failed') return 'remind';
  const pending = pendingSteps(after);
  if (pending.length === 0) return 'clear';
  if (asked.length > 0) return 'await';
  return input.type === 'timeout' && pending.every((each) => includesAttempt(input.awaited, each))
    ? 'await'
    : undefined;
}

function includesAttempt(steps: readonly PendingStep[], { step, attempt, resumed }: PendingStep): boolean {
  return steps.some((each) => each.step === step && each.attempt === attempt && each.resumed === resumed);
}
