import type { WireMessage } from '@tradewind/messages/codec.ts';
import { fold } from '@tradewind/messages/decider.ts';
import { engine, type Plan, type SagaEvent } from './events.ts';
import {
  absent,
  evolve,
  isDone,
  pendingSteps,
  underway,
  type Cancellation,
  type PendingStep,
  type SagaState,
  type Underway,
} from './state.ts';

/** An input to a saga's state machine. */
export type SagaInput =
  | { type: 'start'; input: WireMessage; plan: Plan }
  | { type: 'done'; step: string; answer?: WireMessage }
  /**
   * A step was rejected. `resumed` is how often the step had been resumed when its command was sent, if the answer
   * shows that. An `unclear` step may have had an effect.
   */
  | { type: 'rejected'; step: string; detail: string; resumed?: number | undefined; unclear?: boolean }
  /** The saga's timer is due. It was set for the steps in `awaited`, of which those marked `expired` have timed out. */
  | { type: 'timeout'; awaited: (PendingStep & { expired: boolean })[] }
  | ({ type: 'cancel' } & Cancellation)
  /** A person resumes a saga whose compensation failed. */
  | { type: 'resume'; by: string };

/** The properties of a step that transitions depend on. */
export type StepRule =
  | { kind: 'command'; attempts: number; reason: string }
  | { kind: 'event'; timeoutMs?: number }
  | { kind: 'time'; timeoutMs: number };

export interface SagaRules {
  /**
   * Returns a step's rule.
   * @throws if this program does not know the step
   */
  ruleOf(step: string): StepRule;
  /**
   * The reason, if the saga's aggregate is already cancelled. It takes precedence over any reason of the saga's own.
   */
  cancelledFor?: string | undefined;
}

/** Everything that follows from one input, to be committed atomically. */
export interface Transition {
  events: SagaEvent[];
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

/** Computes a saga's reaction to an input. An input that is late, repeated or out of date changes nothing. */
export function transition(input: SagaInput, before: SagaState, rules: SagaRules): Transition {
  const decided = decide(input, before, rules);
  const turned = fold(decider, decided, before);
  const conclusion = conclusionOf(before, turned);
  if (conclusion?.outcome === 'confirmed' && rules.cancelledFor !== undefined)
    return transition({ type: 'cancel', reason: rules.cancelledFor }, before, rules);
  const ending = decided.length > 0 ? endIfDone(turned) : [];
  const events = [...decided, ...ending];
  const after = fold(decider, ending, turned);
  const asked = pendingSteps(after).filter((each) => !includesAttempt(pendingSteps(before), each));
  const timer = timerChange(input, { events, after, asked });
  return { events, after, asked, ...(conclusion && { conclusion }), ...(timer && { timer }) };
}

function decide(input: SagaInput, saga: SagaState, rules: SagaRules): SagaEvent[] {
  switch (input.type) {
    case 'start':
      return saga.status === 'absent' ? [engine.SagaStarted({ input: input.input, plan: input.plan })] : [];
    case 'done':
      return done(input, underway(saga), rules);
    case 'rejected':
      return rejected(input, saga, rules);
    case 'timeout':
      return timedOut(input, saga, rules);
    case 'cancel':
      return saga.status === 'running' ? [compensate(saga, input, rules)] : [];
    case 'resume':
      return saga.status === 'compensation-failed' ? [engine.SagaResumed({ step: saga.step, by: input.by })] : [];
  }
}

type Input<Type extends SagaInput['type']> = Extract<SagaInput, { type: Type }>;

/**
 * Handles a completed step. An awaited event counts even if it comes before the saga reaches its step. A late success
 * of a compensation that had failed counts too.
 */
function done({ step, answer }: Input<'done'>, saga: Underway | undefined, { ruleOf }: SagaRules): SagaEvent[] {
  if (!saga) return [];
  const isExpected =
    saga.pending.some((each) => each.step === step) ||
    (saga.stages.some((steps) => steps.includes(step)) && !isDone(saga, step) && ruleOf(step).kind === 'event');
  return isExpected ? [engine.SagaStepDone({ step, ...(answer && { answer }) })] : [];
}

function rejected(input: Input<'rejected'>, saga: SagaState, rules: SagaRules): SagaEvent[] {
  const { step, detail, resumed, unclear } = input;
  const pending = pendingSteps(saga).find((each) => each.step === step);
  if (!pending || (resumed ?? pending.resumed) !== pending.resumed) return [];
  if (saga.status !== 'running') return [engine.SagaCompensationFailed({ step, detail })];
  const rule = rules.ruleOf(step);
  return rule.kind === 'command'
    ? [compensate(saga, { reason: rule.reason, detail }, rules, unclear ? undefined : step)]
    : [];
}

/**
 * Handles a timeout. A timer may be older than the latest attempt, so it applies only to the attempts that it was set
 * for.
 */
function timedOut({ awaited }: Input<'timeout'>, saga: SagaState, rules: SagaRules): SagaEvent[] {
  if (!('pending' in saga)) return [];
  const expiredAttempts = awaited.filter(({ expired }) => expired);
  const expired = saga.pending.filter((each) => includesAttempt(expiredAttempts, each));
  const detail = expired.map((each) => describeGivingUp(each, rules.ruleOf(each.step))).find(Boolean);
  if (detail && saga.status === 'running') return [compensate(saga, { reason: 'step-timed-out', detail }, rules)];
  return expired.flatMap(({ step, attempt }): SagaEvent[] => {
    const { kind } = rules.ruleOf(step);
    if (kind === 'command') return [engine.SagaStepResent({ step, attempt: attempt + 1 })];
    return kind === 'time' ? [engine.SagaStepDone({ step })] : [];
  });
}

function describeGivingUp({ step, attempt }: PendingStep, rule: StepRule): string | undefined {
  if (rule.kind === 'command' && attempt >= rule.attempts)
    return `${step}: no answer to ${attempt === 1 ? 'one attempt' : `${attempt} attempts`}`;
  return rule.kind === 'event' && rule.timeoutMs !== undefined ? `${step}: it did not happen in time` : undefined;
}

/**
 * Compensates the completed steps, last first. A step without an answer may still have been done, so it is undone too:
 * the participant then either finds something to undo, or rejects the step's command if that arrives later.
 */
function compensate(saga: Underway, why: Cancellation, rules: SagaRules, rejectedStep?: string): SagaEvent {
  const mayBeDone = (step: string) => isDone(saga, step) || saga.pending.some((each) => each.step === step);
  const steps = saga.plan.steps
    .flat()
    .filter((step) => step !== rejectedStep && mayBeDone(step))
    .flatMap((step) => (Object.hasOwn(saga.plan.undo, step) ? (saga.plan.undo[step] ?? []) : []))
    .reverse();
  const reason = rules.cancelledFor ?? why.reason;
  return engine.SagaCompensating({ reason, ...(why.detail !== undefined && { detail: why.detail }), steps });
}

function endIfDone(saga: SagaState): SagaEvent[] {
  if (!('pending' in saga) || saga.pending.length > 0) return [];
  return [engine.SagaEnded({ outcome: saga.status === 'compensating' ? 'cancelled' : 'confirmed' })];
}

function conclusionOf(before: SagaState, after: SagaState): Conclusion | undefined {
  if (before.status !== 'running') return undefined;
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
