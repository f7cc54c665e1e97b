import type { SagaDefinition, StepDefinition } from '../definition.ts';
import type { AwaitedStep } from '../timer.ts';

/** What a process knows of the times at which no timer of its service could be handled. Times are epoch milliseconds. */
export interface OwnOutage {
  /** When the saga's own database last came back. */
  databaseBackAt: number;
  /** When this process began to poll. Others may have run before. */
  startedAt: number;
}

/** A timer is handled within this time after it is due, unless no process can handle it. */
const PROMPT_MS = 1_000;

/** Whether a step waits for an event or a reply until a deadline. */
export function hasDeadline({ kind, timeoutMs, due }: StepDefinition): boolean {
  return (kind === 'event' || kind === 'reply') && (timeoutMs ?? due) !== undefined;
}

/** Whether a command's saga is cancelled after some attempts. Compensations and steps after the confirmation have no limit. */
export function countsAttempts(step: StepDefinition): step is StepDefinition & { attempts: number } {
  return step.kind === 'command' && step.attempts !== Infinity && !step.afterwards && step.undoes === undefined;
}

/** Whether a step gives up on an answer from the log when this wait for it expires. */
export function isLastWait(step: StepDefinition, { attempt }: AwaitedStep): boolean {
  return countsAttempts(step) ? attempt >= step.attempts : step.kind === 'event' && hasDeadline(step);
}

/** Whether a saga goes on after this wait, though an event that came during the wait may have cancelled it. */
export function mayPassCancellation({ triggers }: SagaDefinition, step: StepDefinition): boolean {
  const goesOn = step.kind === 'time' || (hasDeadline(step) && step.traits?.includes('tolerated') === true);
  return goesOn && !step.afterwards && triggers.some(({ type }) => type === 'cancel');
}

/** Whether an outage has taken the time of a command's attempt, which is then made again without being counted. */
export function isExcused(step: StepDefinition, { dueAt = Infinity, forMs = 0 }: AwaitedStep, outage?: OwnOutage) {
  if (!outage || !countsAttempts(step)) return false;
  return outage.databaseBackAt > dueAt - forMs || outage.startedAt > dueAt + PROMPT_MS;
}
