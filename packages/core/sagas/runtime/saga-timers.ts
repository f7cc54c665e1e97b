import type { Clock } from '@tradewind/chassis/clock.ts';
import type { AppendEffects, Timer } from '@tradewind/event-store/port.ts';
import type { Deadline } from '../deadlines/deadlines.ts';
import { isExcused, isLastWait, mayPassCancellation, type OwnOutage } from '../deadlines/limits.ts';
import type { SagaDefinition } from '../definition.ts';
import { baseOf } from '../domain/instance.ts';
import {
  decisionOf,
  pendingSteps,
  underway,
  type PendingStep,
  type SagaState,
  type Underway,
} from '../domain/state.ts';
import type { SagaInput, Transition } from '../domain/transition.ts';
import {
  describeNeeds,
  firstAsked,
  isExpired,
  LONGEST_WAIT_MS,
  timeoutOf,
  timerIdOf,
  type AwaitedStep,
  type TimerData,
} from '../timer.ts';
import { AnswerTimes } from './answer-times.ts';
import type { SagaCommands } from './commands.ts';
import type { Move } from './course.ts';

export interface TimerSettings {
  stepTimeoutMs: number;
  reminderMs: number;
  /** Default: a command without an answer never makes its saga need an operator. */
  needsOperatorMs?: number | undefined;
}

interface TimerContext {
  id: string;
  traceparent: string | undefined;
  /** Data of the timer that is being handled, if any. */
  before: TimerData | undefined;
}

/** Sets and reads the one timer that each saga of a kind has until it ends. */
export class SagaTimers {
  readonly #definition: SagaDefinition;
  readonly #commands: SagaCommands;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #reminderMs: number;
  readonly #needsOperatorMs: number;
  readonly #answerTimes: AnswerTimes;

  constructor(definition: SagaDefinition, commands: SagaCommands, clock: Pick<Clock, 'now'>, settings: TimerSettings) {
    this.#definition = definition;
    this.#commands = commands;
    this.#clock = clock;
    this.#reminderMs = settings.reminderMs;
    this.#needsOperatorMs = settings.needsOperatorMs ?? Infinity;
    this.#answerTimes = new AnswerTimes(settings.stepTimeoutMs);
  }

  /** Translates a due timer into an input for a saga in this state. */
  toInput(id: string, saga: SagaState, data: TimerData, outage?: OwnOutage): SagaInput {
    const now = this.#clock.now();
    const awaited = pendingSteps(saga).flatMap((pending) => {
      const entry = this.#findEntry(data, this.#describe(id, saga as Underway, pending));
      const step = this.#commands.stepOf(pending.step);
      if (!entry) return [];
      return {
        ...pending,
        expired: isExpired(entry, now, step.kind === 'command'),
        excused: isExcused(step, entry, outage),
      };
    });
    return { type: 'timeout', awaited };
  }

  /** Whether a timer is that of a saga in this state, and not one that the saga has replaced since. */
  awaitsAll(id: string, saga: SagaState, data: TimerData): boolean {
    const pending = pendingSteps(saga);
    const isAwaited = (each: PendingStep) => this.#findEntry(data, this.#describe(id, saga as Underway, each));
    return pending.length === data.awaited?.length && pending.every(isAwaited);
  }

  /** Returns the steps that would give up at a due timer, or pass a cancellation, if there are any. */
  deadlineOf({ id: timerId, dueAt, data }: Timer, outage?: OwnOutage): Deadline | undefined {
    const [{ id = timerId, awaited = [] }, now] = [data as TimerData, this.#clock.now()];
    const last = awaited.flatMap((entry) => {
      const step = this.#commands.findStep(entry.step);
      if (!step || isExcused(step, entry, outage)) return [];
      const isFinal = isLastWait(step, entry) || mayPassCancellation(this.#definition, step);
      return isFinal && isExpired(entry, now, step.kind === 'command') ? { step, at: entry.dueAt ?? dueAt } : [];
    });
    // A clock that was ahead may have set a time that has not come yet.
    const at = Math.max(...last.map((each) => (each.at > now ? dueAt : each.at)));
    return last.length > 0 ? { id, at, steps: last.map(({ step }) => step) } : undefined;
  }

  /** Returns the timers to commit with a transition. */
  effectsOf({ timer, after }: Transition, context: TimerContext): AppendEffects['timers'] {
    if (!timer) return undefined;
    const { id, traceparent } = context;
    const timerId = timerIdOf(this.#definition, id);
    const set =
      timer === 'await' && 'pending' in after ? this.#awaiting(after, context) : this.#reminding(after, context);
    const going = underway(after);
    if (!set || !going) return { clear: [timerId] };
    const { name: saga } = this.#definition;
    const data = { saga, id, needs: describeNeeds(saga, going), ...set.data, ...(traceparent && { traceparent }) };
    return { set: [{ id: timerId, dueAt: set.dueAt, data }] };
  }

  /** Learns from a committed transition how long answers take. @returns the time of this answer */
  learn(id: string, input: SagaInput, before: SagaState, { after, asked }: Transition): Move['answered'] {
    const now = this.#clock.now();
    const answered = 'step' in input && pendingSteps(before).find(({ step }) => step === input.step);
    const time = answered
      ? this.#answerTimes.answered(this.#describe(id, before as Underway, answered), now)
      : undefined;
    if ('pending' in after)
      this.#answerTimes.sent(
        asked.map((each) => this.#describe(id, after, each)),
        now,
      );
    return time;
  }

  /** Builds the timer for a saga's pending steps. A step whose command was not sent again keeps its due time. */
  #awaiting(saga: Underway, { id, before }: TimerContext): { dueAt: number; data: TimerData } {
    const now = this.#clock.now();
    const awaited = saga.pending.map((pending) => {
      const entry = this.#describe(id, saga, pending);
      const computed = decisionOf(saga, pending.step)?.dueAt;
      if (computed !== undefined) return { ...entry, dueAt: Math.max(computed, now) };
      const [step, kept] = [this.#commands.stepOf(pending.step), this.#findEntry(before, entry)];
      if (kept && !isExpired(kept, now, step.kind === 'command')) return { ...kept, dueAt: kept.dueAt ?? now };
      // A command that is sent again without an event keeps its attempt, so its timer counts the further ones.
      const resent = step.kind === 'command' ? countResends(kept) : 0;
      const attempt = pending.attempt + resent;
      const forMs = timeoutOf(step, { ...pending, attempt }, saga.status, this.#answerTimes.timeoutOf([entry]));
      return { ...entry, ...(resent > 0 && { resent }), dueAt: now + forMs, forMs };
    });
    const dueAt = Math.min(now + LONGEST_WAIT_MS, ...awaited.map((each) => each.dueAt));
    const since = firstAsked(awaited, before, now);
    const overdue = now - since >= this.#needsOperatorMs && awaited.find(({ attempt }) => attempt > 1)?.step;
    return { dueAt, data: { awaited, since, ...(overdue && { overdue }) } };
  }

  /**
   * Builds the reminder timer for a failed compensation. It stores the id under the input's field name, where a custom
   * format's earlier code reads it.
   */
  #reminding(saga: SagaState, { id, before }: TimerContext): { dueAt: number; data: TimerData } | undefined {
    if (saga.status !== 'compensation-failed') return undefined;
    const now = this.#clock.now();
    const parked = {
      [this.#definition.id]: id,
      step: baseOf(saga.step),
      detail: saga.detail,
      since: before?.parked?.since ?? now,
    };
    return { dueAt: now + this.#reminderMs, data: { parked } };
  }

  #describe(id: string, saga: Underway, pending: PendingStep): AwaitedStep {
    return { step: baseOf(pending.step), attempt: pending.attempt, commandId: this.#commands.idOf(id, saga, pending) };
  }

  #findEntry(data: TimerData | undefined, { commandId, attempt }: AwaitedStep): AwaitedStep | undefined {
    return data?.awaited?.find((each) => each.commandId === commandId && each.attempt === attempt);
  }
}

/** Counts the resends of a command with the one that is due now. It has had none if no timer has awaited it. */
function countResends(kept: { resent?: number } | undefined): number {
  return kept ? (kept.resent ?? 0) + 1 : 0;
}
