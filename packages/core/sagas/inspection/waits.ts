import { nameOf } from '@tradewind/messages/contract.ts';
import type { SagaDefinition, StepDefinition } from '../definition.ts';
import { baseOf, suffixOf } from '../domain/instance.ts';
import { childOf, itemKeyOf, underway, type PendingStep, type SagaState, type Underway } from '../domain/state.ts';
import { findStep } from '../find-step.ts';
import { possibleAnswersOf } from '../mending/answers.ts';
import { answersTo } from '../needs.ts';
import type { AwaitedStep, TimerData } from '../timer.ts';
import type { SagaList, SagaStory, SagaSummary, Wait } from './schemas.ts';

/** The data of a saga's timer. `isLate` is set if the timer has long been due, since its handling fails. */
export type SeenTimer = TimerData & { isLate?: boolean };

type CommandIds = Omit<NonNullable<Wait['command']>, 'service'>;

/**
 * Says what a saga waits for, at each step that it is at.
 * @param timer the data of the saga's timer, which knows when each wait ends.
 */
export function waitsOf(
  saga: SagaState,
  steps: SagaDefinition['steps'],
  timer: TimerData = {},
  nameCommand?: (saga: Underway, pending: PendingStep) => CommandIds,
): Wait[] {
  if (saga.status === 'compensation-failed')
    return [{ step: saga.step, for: 'operator', ...itemOf(saga.halted, saga.step) }];
  if (!('pending' in saga)) return [];
  return saga.pending.map((pending): Wait => {
    const { step, attempt } = pending;
    const declared = findStep(steps, step);
    if (declared?.kind === 'parent') return { step, for: 'parent', saga: `${saga.parent?.saga} ${saga.parent?.id}` };
    const found = { step, ...itemOf(saga, step) };
    if (declared?.kind === 'child')
      return { ...found, for: 'child', saga: `${declared.saga.definition.title} ${childOf(saga, step)}` };
    const { dueAt, resent = 0 } = findAwaited(timer, pending);
    return {
      ...found,
      ...(!saga.done.some((each) => each.step === undoneInstanceOf(step, declared)) && undoneBy(declared, steps)),
      ...commandOf(declared, () => nameCommand?.(saga, pending)),
      ...reasonOf(declared, attempt + resent, dueAt === undefined ? {} : { until: new Date(dueAt).toISOString() }),
    };
  });
}

/** Sums up the open sagas by the first step that they are at, beginning with the longest wait. */
export function waitingAt(
  open: { step: string; state: string; since: number }[],
  steps: SagaDefinition['steps'],
): NonNullable<SagaList['waiting']> {
  const hasFailed = ({ state }: (typeof open)[number]) => state === 'compensation-failed';
  const byAge = open.filter(({ step }) => step !== '').toSorted((a, b) => a.since - b.since);
  return [...Map.groupBy(byAge, (each) => `${each.step} ${hasFailed(each)}`).values()].flatMap((all) =>
    all.slice(0, 1).map((oldest) => ({
      step: oldest.step,
      ...(hasFailed(oldest) ? { for: 'operator' as const } : kindOfWait(findStep(steps, oldest.step))),
      ...undoneBy(findStep(steps, oldest.step), steps),
      sagas: all.length,
      since: new Date(oldest.since).toISOString(),
    })),
  );
}

/** Says what any saga waits for at a step. */
export function kindOfWait(step: StepDefinition | undefined): Pick<Wait, 'for' | 'message'> {
  if (step?.kind === 'child' || step?.kind === 'parent') return { for: step.kind };
  const { for: what, message } = reasonOf(step, 1, {});
  return { for: what, ...(message !== undefined && { message }) };
}

/** Names the step that a compensation undoes, if that has sent a command. */
function undoneBy(step: StepDefinition | undefined, steps: SagaDefinition['steps']): Pick<Wait, 'undoes'> {
  const undone = step?.undoes === undefined ? undefined : steps.get(step.undoes);
  return undone?.kind === 'command' ? { undoes: { step: undone.name, message: nameOf(undone.send) } } : {};
}

function undoneInstanceOf(instance: string, step: StepDefinition | undefined): string {
  return `${step?.undoes}${suffixOf(instance)}`;
}

function findAwaited({ awaited }: TimerData, { step, attempt }: PendingStep): Partial<AwaitedStep> {
  return awaited?.find((each) => each.step === baseOf(step) && each.attempt === attempt) ?? {};
}

/** Lists the steps that an operator can end by hand. The wait for a child or a parent ends with that saga. */
export function mendableOf(state: SagaState, steps: SagaDefinition['steps']): NonNullable<SagaStory['mendable']> {
  const saga = underway(state);
  if (!saga) return [];
  return saga.pending.flatMap(({ step }) => {
    const declared = findStep(steps, step);
    if (!declared || declared.kind === 'child' || declared.kind === 'parent') return [];
    return { step, ...itemOf(saga, step), answers: possibleAnswersOf(declared, saga) };
  });
}

/** Says whether a saga needs an operator. Its timer marks a step that has had no answer for long. */
export function needOf(
  state: SagaState,
  { failure, since = '' }: SagaSummary,
  { overdue, isLate }: SeenTimer = {},
): SagaSummary['needsOperator'] {
  if (failure) return { step: failure.step, since: failure.since };
  const pending = underway(state)?.pending.find(
    ({ step, attempt }) => isLate || (baseOf(step) === overdue && attempt > 1),
  );
  return pending && { step: pending.step, since };
}

function commandOf(step: StepDefinition | undefined, name: () => CommandIds | undefined): Pick<Wait, 'command'> {
  if (step?.kind !== 'command') return {};
  const ids = name();
  return ids ? { command: { service: step.send.service, ...ids } } : {};
}

function itemOf(saga: Underway, step: string): Pick<Wait, 'item'> {
  const item = itemKeyOf(saga, step);
  return item === undefined ? {} : { item };
}

function reasonOf(step: StepDefinition | undefined, attempt: number, until: Pick<Wait, 'until'>): Omit<Wait, 'step'> {
  switch (step?.kind) {
    case 'command':
      return { for: 'answer', message: nameOf(step.send), attempt, ...until };
    case 'event':
    case 'reply': {
      // The timer of a wait without a timeout only keeps the saga counted.
      const hasDeadline = (step.timeoutMs ?? step.due) !== undefined;
      return { for: 'event', message: answersTo(step).map(nameOf).join(' or '), ...(hasDeadline && until) };
    }
    case 'time':
      return { for: 'time', ...until };
    default:
      return { for: 'unknown' };
  }
}
