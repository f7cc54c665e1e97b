import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { EventStore, Timer, TimerPaths } from '@tradewind/event-store/port.ts';
import { lengthOfTimers } from '@tradewind/event-store/timer-length.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import type { SagaDefinition, StepDefinition } from './definition.ts';
import type { Plan } from './domain/events.ts';
import { neededSteps } from './domain/needed-steps.ts';
import type { PendingStep, Underway } from './domain/state.ts';

/** A step that a timer waits for. */
export interface AwaitedStep {
  /** The step's name, without a round or an item. */
  step: string;
  attempt: number;
  /** How often the command was sent again after `attempt`, without an event. */
  resent?: number;
  /** The id of the step's command, which differs between resumptions. */
  commandId: string;
  /** When the step times out, in epoch milliseconds. Without it, the step is due with the timer. */
  dueAt?: number;
  /** The length of the wait that ends at `dueAt`. */
  forMs?: number;
}

/** Stored with the timer of a saga: the steps it waits for, or the compensation that failed. Older timers have fewer fields. */
export interface TimerData {
  saga?: string;
  id?: string;
  /** The name of the saga, the version of its input, and the steps that it may still need, separated by spaces. */
  needs?: string;
  awaited?: AwaitedStep[];
  /** When the awaited steps' commands were first sent, in epoch milliseconds. */
  since?: number;
  /** The name of a step whose command has been sent again for so long that the saga needs an operator. */
  overdue?: string;
  parked?: Omit<FailedSaga, 'id'>;
  /** The trace context of the message that set the timer, so that a timeout continues the same trace. */
  traceparent?: string;
  /** Marks a placeholder: a recovery has copied the saga's events from the log, but not yet computed its real timer. */
  recovered?: true;
  /** Marks a timer that is no saga's own, but a `Nudge`. */
  nudge?: { ids: string[]; about?: string[] };
}

export interface FailedSaga {
  id: string;
  step: string;
  detail: string;
  /** When the compensation failed, in epoch milliseconds. */
  since: number;
}

/** Sagas in progress that are at the same step. */
export interface WaitingSagas {
  step: string;
  waitsFor: 'answer' | 'operator';
  sagas: number;
  /** Since when the oldest of these sagas has waited, in epoch milliseconds. */
  since: number;
}

/** The longest answer timeout for a step that is retried until it is done. */
const MAX_ANSWER_TIMEOUT_MS = 300_000;
/**
 * The timer duration for a saga that waits without a timeout. It needs a timer too, since open sagas are counted by
 * their timers.
 */
const ENDLESS_WAIT_MS = 86_400_000;
/** The longest timer for a computed date. It is set again if the date is further ahead. */
export const LONGEST_WAIT_MS = 3_650 * ENDLESS_WAIT_MS;

/** The most characters of the timers that are read at once. 50,000 timers of single steps have about as many. */
const MAX_TIMERS_LENGTH = 20_000_000;

export function timerIdOf({ name, format }: SagaDefinition, id: string): string {
  return format?.timerId(id) ?? `${name}:${id}`;
}

/** Reads a saga's timer. The store lists the timers that follow an id, so this asks for an id just before it. */
export async function findTimer(store: Pick<EventStore, 'listTimers'>, definition: SagaDefinition, id: string) {
  const timerId = timerIdOf(definition, id);
  const before = timerId.replace(
    /.$/su,
    (last) => `${String.fromCodePoint(Math.max(1, Number(last.codePointAt(0)) - 1))}\uffff`,
  );
  return (await store.listTimers(before.toWellFormed(), 10)).find((each) => each.id === timerId);
}

/** Reads the timers that are due first. A timer names each awaited item of a list, so their length is limited too. */
export async function readFirstTimers(store: Pick<EventStore, 'dueTimers'>, until: number, limit: number) {
  const timers = await store.dueTimers(until, limit, undefined, MAX_TIMERS_LENGTH);
  return { timers, areAll: timers.length < limit && lengthOfTimers(timers) < MAX_TIMERS_LENGTH };
}

/**
 * Returns a step's timeout in milliseconds: constant if the step may time out, and growing with each attempt if it must
 * be done.
 * @param usualMs the timeout of a command that has none of its own.
 */
export function timeoutOf(step: StepDefinition, { attempt }: PendingStep, status: Underway['status'], usualMs: number) {
  if (step.kind !== 'command') return step.timeoutMs ?? ENDLESS_WAIT_MS;
  const firstMs = step.timeoutMs ?? usualMs;
  return status === 'running' && step.attempts !== Infinity
    ? firstMs
    : backoffMs(attempt - 1, firstMs, Math.max(MAX_ANSWER_TIMEOUT_MS, firstMs));
}

/** Returns the longest time for which a timer is set, for this step. */
export function longestTimeoutOf(step: StepDefinition, usualMs: number): number {
  if (step.due) return LONGEST_WAIT_MS;
  return timeoutOf(step, { step: step.name, attempt: Infinity, resumed: 0 }, 'compensating', usualMs);
}

/**
 * Whether a step has timed out when its saga's timer fires. A command that is due further ahead than its whole timeout
 * was timed by a clock that ran ahead, and counts as expired. A wait for an event or a time never ends early.
 */
export function isExpired({ dueAt, forMs = Infinity }: AwaitedStep, now: number, isCommand: boolean): boolean {
  return dueAt === undefined || dueAt <= now || (isCommand && dueAt - now > forMs);
}

/** The needed steps of the sagas that go straight through a plan, by their status and the steps that they have done. */
const neededInLine = new WeakMap<Plan, Map<string, string>>();

/** Builds the value of `TimerData.needs` for a saga. */
export function describeNeeds(name: string, saga: Underway): string {
  const { plan, status, done } = saga;
  const list = () => ['', ...neededSteps(saga)].join(' ');
  const steps =
    plan.flow || status === 'compensating'
      ? list()
      : neededInLine
          .getOrInsertComputed(plan, () => new Map())
          .getOrInsertComputed(
            `${status} ${done
              .map(({ step }) => step)
              .sort()
              .join(' ')}`,
            list,
          );
  return `${name} ${parseWireType(saga.input.type).version}${steps}`;
}

/** Returns when a step's command was first sent. Sending it again keeps that time. */
export function firstAsked([first]: AwaitedStep[], before: TimerData | undefined, now: number): number {
  const again = before?.awaited?.some(({ commandId }) => commandId === first?.commandId);
  return (again && before?.since) || now;
}

export function isNudge({ data }: Timer): boolean {
  return (data as TimerData | null)?.nudge !== undefined;
}

export function toFailedSaga({ id, data }: Timer): FailedSaga | undefined {
  const { parked, id: sagaId = id } = data as TimerData;
  return parked && { id: sagaId, step: parked.step, detail: parked.detail, since: parked.since };
}

/** The paths in `TimerData` at which the current step is found. Of parallel steps, the first counts. */
const stepPlaces: Record<WaitingSagas['waitsFor'], TimerPaths> = {
  answer: { text: ['awaited', '0', 'step'], since: ['since'] },
  operator: { text: ['parked', 'step'], since: ['parked', 'since'] },
};

/** Counts the sagas in progress by step, by having the store count their timers. */
export async function countWaitingSagas(store: Pick<EventStore, 'countTimers'>): Promise<WaitingSagas[]> {
  const count = async (waitsFor: WaitingSagas['waitsFor']): Promise<WaitingSagas[]> =>
    (await store.countTimers(stepPlaces[waitsFor])).map(({ text: step, timers: sagas, since }) => ({
      step,
      waitsFor,
      sagas,
      since,
    }));
  // The counts take turns, so that they leave the store's other connections to appends.
  return [...(await count('answer')), ...(await count('operator'))];
}

/** Counts by step the sagas whose command has had no answer for long. */
export async function countOverdueSagas(
  store: Pick<EventStore, 'countTimers'>,
): Promise<{ step: string; sagas: number }[]> {
  const counted = await store.countTimers({ text: ['overdue'] });
  return counted.map(({ text: step, timers: sagas }) => ({ step, sagas }));
}

/** Returns the steps that sagas in progress may still need, with the number of sagas for each set of them. */
export async function countNeeds(store: Pick<EventStore, 'countTimers'>) {
  const counted = await store.countTimers({ text: ['needs'] });
  return counted.map(({ text, timers: sagas }) => {
    const [saga = '', inputVersion, ...steps] = text.split(' ');
    return { saga, inputVersion: Number(inputVersion), steps, sagas };
  });
}
