import { hasTrait } from '../domain/flow.ts';
import { baseOf, positionOf, roundOf } from '../domain/instance.ts';
import { underway, type SagaState, type Underway } from '../domain/state.ts';
import type { Moment } from './history.ts';
import type { StepProgress } from './schemas.ts';

/** One event's change to a saga in progress. */
interface Change {
  before: Underway | undefined;
  after: Underway;
  /** The step that waits for an operator, if any. */
  failed: string | undefined;
}

/** Returns the status of each step in a saga's own plan, and of each compensation that it needs. */
export function progressOf(history: readonly Moment[]): StepProgress[] {
  const known = new Map<string, StepProgress>();
  let before: Underway | undefined;
  let listed: Pick<StepProgress, 'name' | 'undoes'>[] = [];
  for (const { envelope, after: state } of history) {
    const after = underway(state);
    if (!after) continue;
    if (after.stages !== before?.stages) listed = stepsOf(after);
    for (const { name, ...rest } of listed) {
      const was = known.get(name) ?? { name, state: 'not-started', attempts: 0, ...rest };
      const is = nextProgress(was, { before, after, failed: failedStep(state) });
      known.set(name, is.state === was.state ? is : { ...is, at: envelope.time });
    }
    before = after;
  }
  const mended = new Map(
    history.flatMap(({ byHand }) => (byHand ? [[baseOf(byHand.step), byHand.action] as const] : [])),
  );
  return listed
    .flatMap(({ name }) => known.get(name) ?? [])
    .map((step) => ({ ...step, ...(mended.has(step.name) && { byHand: mended.get(step.name) }) }));
}

function failedStep(saga: SagaState): string | undefined {
  return saga.status === 'compensation-failed' ? baseOf(saga.step) : undefined;
}

function stepsOf({ status, plan, stages }: Underway): Pick<StepProgress, 'name' | 'undoes'>[] {
  const planned = [...plan.steps, ...plan.afterwards].flat().map((name) => ({ name }));
  if (status !== 'compensating') return planned;
  const undone = new Map(Object.entries(plan.undo).map(([step, compensation]) => [compensation, step]));
  return [...planned, ...[...new Set(stages.flat().map(baseOf))].map((name) => ({ name, undoes: undone.get(name) }))];
}

function nextProgress(was: StepProgress, change: Change): StepProgress {
  const pending = change.after.pending.find(({ step }) => baseOf(step) === was.name);
  const state = change.failed === was.name ? 'failed' : pending ? 'waiting' : restingState(was, change);
  const items = itemsOf(was, change);
  return {
    ...was,
    state,
    attempts: pending?.attempt ?? was.attempts,
    ...(pending?.step.includes('~') && { round: roundOf(pending.step) }),
    ...(items && { items }),
  };
}

function justDone(name: string, { before, after }: Change) {
  const last = after.done === before?.done ? undefined : after.done.at(-1);
  return last && baseOf(last.step) === name ? last : undefined;
}

function restingState({ name, state }: StepProgress, change: Change): StepProgress['state'] {
  const done = justDone(name, change);
  if (done) return done.tolerated && positionOf(done.step) === undefined ? 'tolerated' : 'done';
  const hasCancelled = change.after.status === 'compensating' && baseOf(change.before?.deciding ?? '') === name;
  if (state === 'waiting' || hasCancelled) return 'stopped';
  return state === 'not-started' ? unstartedState(name, change) : state;
}

function unstartedState(name: string, { before, after }: Change): StepProgress['state'] {
  if (after.decided === before?.decided || after.stages.flat().some((step) => baseOf(step) === name))
    return 'not-started';
  // A branch, a check, the end of a round and an empty list leave the stages once they are decided.
  const decision = Object.entries(after.decided ?? {}).findLast(([step]) => baseOf(step) === name)?.[1];
  return decision && (decision.holds || hasTrait(after.plan, name, 'repeat')) ? 'done' : 'skipped';
}

function itemsOf({ name, items }: StepProgress, change: Change): StepProgress['items'] {
  const { before, after } = change;
  if (after.stages === before?.stages)
    return items && justDone(name, change) ? { ...items, done: items.done + 1 } : items;
  const all = after.stages.flat().filter((step) => baseOf(step) === name && positionOf(step) !== undefined).length;
  return all > 0 ? { done: items?.done ?? 0, all } : items;
}
