import type { WireMessage } from '@tradewind/messages/codec.ts';
import type { Owner } from '../../commands/engine-events.ts';
import type { ByHand, Decision, EarlyEvent, FlowEvent, Parent, Plan, EngineEvent, Sent } from './events.ts';
import {
  compensationStages,
  firstStages,
  hasTrait,
  isReplyItem,
  needsDecision,
  PARENT_STEP,
  runningOf,
  stagesAfter,
} from './flow.ts';
import { baseOf, positionOf, suffixOf, withoutItem } from './instance.ts';

/**
 * The state of one saga. Snapshots store it, so a change of its shape, other than an optional field, needs a new schema
 * name in `runtime/sagas.ts`.
 */
export type SagaState = Absent | Underway | CompensationFailed | Ended;

/** A saga that has not started. Its stream may have events that wait for the start. */
export interface Absent {
  status: 'absent';
  early?: EarlyEvent[];
}

/**
 * A saga in progress. `running`: it may still be cancelled. `completing`: it is confirmed, and does the steps that
 * follow.
 */
export interface Underway {
  status: 'running' | 'completing' | 'compensating';
  input: WireMessage;
  plan: Plan;
  /** The stages that the saga works through: those of its plan as far as it is decided, or its compensations. */
  stages: string[][];
  /** Steps that are done, with their answers. */
  done: DoneStep[];
  /** The steps of the first stage that is not done. */
  pending: PendingStep[];
  /** The step that must be decided before that stage begins. A commit never ends with one. */
  deciding?: string;
  /** The decisions by step. `known` is the number of steps that were done by then. */
  decided?: Record<string, Decision & { known: number }>;
  /** Events that came before the saga waited for them, oldest first. */
  kept?: { steps: string[]; answer: WireMessage }[];
  /** For each wait of a repeat, the time before which an event belongs to an earlier round. */
  notBefore?: Record<string, number>;
  /** The computed data of the steps that were sent. */
  sent?: Record<string, Sent>;
  /** Set if each sent step that `sent` lacks had its data straight from the input. */
  notesAllSent?: true;
  /** When the start was caused, in a saga with children. Their events count from then on. */
  since?: number;
  /** The customer whose aggregates the steps may reach. */
  owner?: Owner;
  parent?: Parent;
  cancellation?: Cancellation;
}

export interface DoneStep {
  step: string;
  answer?: WireMessage;
  /** Set if the step has failed, and the saga went on. */
  tolerated?: true;
  /** Why a tolerated child saga was cancelled. */
  reason?: string;
  byHand?: ByHand;
}

/** A saga whose compensation, or a step after its confirmation, was rejected. It waits for a person to resume it. */
export interface CompensationFailed {
  status: 'compensation-failed';
  step: string;
  detail: string;
  halted: Underway;
}

export interface Ended {
  status: 'ended';
  outcome: 'confirmed' | 'cancelled';
  input?: WireMessage;
  parent?: Parent;
  cancellation?: Cancellation;
  /** The users whom the saga has asked for a reply. */
  askedUsers?: string[];
}

export interface Cancellation {
  reason: string;
  detail?: string;
}

export interface PendingStep {
  step: string;
  /** How often the step's command has been sent. Each attempt has the same command id. */
  attempt: number;
  /** How often a person has resumed the step. Each resumption gets a new command id. */
  resumed: number;
}

/** The most events of one type that wait for the start of one saga. */
export const MAX_EARLY = 100;

const FEW_STEPS = 16;

export const absent: SagaState = { status: 'absent' };

/** Steps that the saga waits for. */
export function pendingSteps(saga: SagaState): PendingStep[] {
  return 'pending' in saga ? saga.pending : [];
}

/** Returns the state of a saga in progress, or the state in which a failed one continues when it is resumed. */
export function underway(saga: SagaState): Underway | undefined {
  if (saga.status === 'compensation-failed') return saga.halted;
  return 'pending' in saga ? saga : undefined;
}

/** Returns the outcome of a saga, as soon as it is decided. */
export function outcomeOf(state: SagaState): 'confirmed' | 'cancelled' | undefined {
  if (state.status === 'ended') return state.outcome;
  const status = underway(state)?.status;
  return status === 'completing' ? 'confirmed' : status === 'compensating' ? 'cancelled' : undefined;
}

/** Returns why a saga was cancelled, if it was. */
export function cancellationOf(state: SagaState): Cancellation | undefined {
  return (state.status === 'ended' ? state : underway(state))?.cancellation;
}

/** Returns the names of the steps that a saga is at, also while it waits for a person to resume it. */
export function stepsAt(state: SagaState): string[] {
  return pendingSteps(underway(state) ?? state).map(({ step }) => step);
}

export function isDone({ done }: Underway, step: string): boolean {
  return done.some((each) => each.step === step);
}

/** Whether a saga has nothing left to do but to end. */
export function isFinished(saga: SagaState): boolean {
  return 'pending' in saga && saga.pending.length === 0 && saga.deciding === undefined;
}

export function decisionOf({ decided }: Underway, step: string) {
  return decided && Object.hasOwn(decided, step) ? decided[step] : undefined;
}

/** Returns the decision about an instance's step, or about the step that it undoes. */
function decisionAbout(saga: Underway, instance: string) {
  const [step = baseOf(instance)] = Object.entries(saga.plan.undo).find(([, undo]) => undo === baseOf(instance)) ?? [];
  return decisionOf(saga, step + withoutItem(suffixOf(instance)));
}

/** Returns the key of the item that an instance runs for, or undoes. */
export function itemKeyOf(saga: Underway, instance: string): string | undefined {
  return decisionAbout(saga, instance)?.items?.[positionOf(instance) ?? -1];
}

/** Returns the id of the child saga that an instance starts or undoes. */
export function childOf(saga: Underway, instance: string): string {
  return decisionAbout(saga, instance)?.children?.[positionOf(instance) ?? 0] ?? '';
}

/** Returns the saga that has started this one as its child, if any. */
export function parentOf(state: SagaState): Parent | undefined {
  return (state.status === 'ended' ? state : underway(state))?.parent;
}

/** Whether a child saga has done its steps, and waits for its parent's outcome. Only its parent can cancel it now. */
export function isHeld(state: SagaState): boolean {
  return pendingSteps(state)[0]?.step === PARENT_STEP;
}

/** Returns the pivot that a running saga has sent, if any. A saga that began while the step had an undo has no pivot. */
export function sentPivotOf(saga: SagaState, pivots: readonly string[] = []): string | undefined {
  if (saga.status !== 'running') return undefined;
  const sent = [...saga.pending, ...saga.done.filter(({ tolerated }) => !tolerated)].map(({ step }) => step);
  return pivots.find((step) => sent.includes(step) && !Object.hasOwn(saga.plan.undo, step));
}

/** Whether a saga has passed its `denyCancel()`. */
export function isPastCutoff(saga: SagaState): boolean {
  if (saga.status !== 'running') return false;
  return Object.keys(saga.decided ?? {}).some((step) => hasTrait(saga.plan, step, 'cutoff'));
}

/** Returns the users whom a saga has asked for a reply so far. */
export function askedUsersOf(state: SagaState): string[] {
  if (state.status === 'ended') return state.askedUsers ?? [];
  const decided = underway(state)?.decided;
  return decided ? [...new Set(Object.values(decided).flatMap(({ from }) => from ?? []))] : [];
}

/** Applies an event to a saga's state. It never throws: an event that does not fit the state changes nothing. */
export function evolve(saga: SagaState, event: EngineEvent): SagaState {
  if (!('sent' in event.data)) return evolveProgress(saga, event);
  const { sent = [], ...data } = event.data;
  const after = evolveProgress(saga, { type: event.type, data } as EngineEvent);
  return changeUnderway(after, (going) => withSent(going, sent, event.type === 'SagaStarted'));
}

export function withSent(saga: Underway, sent: Sent[], isStart: boolean): Underway {
  const noted = isStart ? { ...saga, notesAllSent: true as const } : saga;
  if (sent.length === 0) return noted;
  return { ...noted, sent: { ...saga.sent, ...Object.fromEntries(sent.map((each) => [each.step, each])) } };
}

export function sentOf({ sent }: Underway, instance: string): Sent | undefined {
  return sent && Object.hasOwn(sent, instance) ? sent[instance] : undefined;
}

function evolveProgress(saga: SagaState, event: EngineEvent): SagaState {
  switch (event.type) {
    case 'SagaStarted':
      return started(event.data);
    case 'SagaStepDone':
      return stepDone(saga, event.data);
    case 'SagaStepResent':
      return changePending(saga, event.data.step, (each) => ({ ...each, attempt: event.data.attempt }));
    case 'SagaCompensating':
      return compensating(saga, event.data);
    case 'SagaCompensationFailed':
      return compensationFailed(saga, event.data);
    case 'SagaResumed':
      return resumed(saga);
    case 'SagaEnded':
      return ended(saga, event.data.outcome);
    default:
      return evolveFlow(saga, event);
  }
}

function evolveFlow(saga: SagaState, event: FlowEvent): SagaState {
  switch (event.type) {
    case 'SagaStepDecided':
      return 'pending' in saga ? stepDecided(saga, event.data) : saga;
    case 'SagaStepTolerated':
      return stepDone(saga, { ...event.data, tolerated: true });
    case 'SagaEventKept':
      return eventKept(saga, event.data);
  }
}

function eventKept(
  saga: SagaState,
  { steps, answer, beforeStart }: Extract<FlowEvent, { type: 'SagaEventKept' }>['data'],
): SagaState {
  if (!beforeStart)
    return changeUnderway(saga, (going) => ({ ...going, kept: [...(going.kept ?? []), { steps, answer }] }));
  if (saga.status !== 'absent') return saga;
  const early = [...(saga.early ?? []), { steps, answer, beforeStart }];
  // Most ids without a saga never get one. The newest events are the likeliest to have followed the cause of a start.
  const alike = early.filter((each) => each.beforeStart.place && each.answer.type === answer.type);
  return { ...saga, early: alike.length > MAX_EARLY ? early.filter((each) => each !== alike[0]) : early };
}

function started(data: Pick<Underway, 'input' | 'plan' | 'parent' | 'owner' | 'since'>): SagaState {
  return advance({ status: 'running', ...data, stages: firstStages(data.plan), done: [], pending: [] });
}

function changeUnderway(saga: SagaState, change: (going: Underway) => Underway): SagaState {
  if (saga.status === 'compensation-failed') return { ...saga, halted: change(saga.halted) };
  return 'pending' in saga ? change(saga) : saga;
}

/**
 * Begins the next stage once nothing is pending, or the next items of a list. Steps that an early event has already
 * completed are skipped.
 */
function advance(saga: Underway): Underway {
  const { plan } = saga;
  if (saga.pending.length > 0 && !plan.flow) return saga;
  const open = firstOpenStage(saga);
  const status = saga.status === 'running' && areAfterwards(plan, open) ? 'completing' : saga.status;
  const deciding = status === 'compensating' || !plan.flow ? undefined : findUndecided(saga, open);
  if (deciding !== undefined) return { ...saga, status, deciding };
  const pending = runningOf(plan, open).map(
    (step) => saga.pending.find((each) => each.step === step) ?? { step, attempt: 1, resumed: 0 },
  );
  const next = { ...saga, status, pending };
  if (plan.flow) delete next.deciding;
  return next;
}

function areAfterwards({ afterwards }: Plan, instances: string[]): boolean {
  if (afterwards.length === 0) return instances.length === 0;
  return instances.every((instance) => afterwards.some((steps) => steps.includes(baseOf(instance))));
}

function findUndecided(saga: Underway, open: string[]): string | undefined {
  const { plan } = saga;
  const step = open.find((each) => needsDecision(plan, each) && !decisionOf(saga, each));
  if (step !== undefined || !open.some((each) => isReplyItem(plan, each))) return step;
  return runningOf(plan, open).find((each) => isReplyItem(plan, each) && !decisionOf(saga, each));
}

function firstOpenStage({ stages, done }: Underway): string[] {
  const isOpen = lacksIn(done);
  return stages.find((stage) => stage.some(isOpen))?.filter(isOpen) ?? [];
}

/** Returns the test of whether an instance is not done. A set pays only for a saga with a long list. */
export function lacksIn(done: DoneStep[]): (instance: string) => boolean {
  if (done.length <= FEW_STEPS) return (instance) => !done.some(({ step }) => step === instance);
  const steps = new Set(done.map(({ step }) => step));
  return (instance) => !steps.has(instance);
}

function stepDecided(saga: Underway, { step, ignores, ...decision }: Decision & { step: string }): Underway {
  const decided = { ...saga.decided, [step]: { ...decision, known: saga.done.length } };
  // A list without items has run too, so its answers of the round before no longer count.
  const done = decision.items?.length === 0 && step.includes('~') ? [...saga.done, { step }] : saga.done;
  const stages = stagesAfter(saga.plan, saga.stages, step, decision);
  return advance({ ...(ignores ? ignoring(saga, ignores) : saga), decided, done, stages });
}

/** Begins a round in which the events so far end none of some waits. They may still end a wait after the repeat. */
function ignoring(saga: Underway, { steps: waits, before }: NonNullable<Decision['ignores']>): Underway {
  const kept = (saga.kept ?? [])
    .map(({ steps, answer }) => ({ steps: steps.filter((step) => !waits.includes(step)), answer }))
    .filter(({ steps }) => steps.length > 0);
  return {
    ...saga,
    kept,
    notBefore: { ...saga.notBefore, ...Object.fromEntries(waits.map((wait) => [wait, before])) },
  };
}

function stepDone(saga: SagaState, done: DoneStep): SagaState {
  const before = underway(saga);
  if (!before) return saga;
  const pending = before.pending.filter(({ step }) => step !== done.step);
  const used = findUsed(before, done);
  const kept = used && { kept: before.kept?.filter((each) => each !== used) };
  const left = { ...before, done: [...before.done, done], pending, ...kept };
  const next = pending.length < before.pending.length ? nextItem(left, done.step) : undefined;
  const after = next ? { ...left, pending: [...pending, { step: next, attempt: 1, resumed: 0 }] } : advance(left);
  return saga.status === 'compensation-failed' && saga.step !== done.step ? { ...saga, halted: after } : after;
}

/** Finds the item that takes the place of one that is done. `advance` finds the same, at ten times the cost in a long list. */
function nextItem({ plan, stages, pending, done }: Underway, instance: string): string | undefined {
  if (positionOf(instance) === undefined || isReplyItem(plan, instance)) return undefined;
  const list = `${withoutItem(instance)}.`;
  const stage = stages.find((steps) => steps.includes(instance)) ?? [];
  const isOpen = (each: string) =>
    !pending.some(({ step }) => step === each) && !done.findLast(({ step }) => step === each);
  return stage.slice(stage.indexOf(instance)).find((each) => each.startsWith(list) && isOpen(each));
}

/** Returns the oldest early event that ends a step. @param fits leaves out the events that the step does not match. */
export function keptFor({ kept }: Underway, step: string, fits: (answer: WireMessage) => boolean = () => true) {
  return kept?.find(({ steps, answer }) => steps.includes(baseOf(step)) && fits(answer));
}

/** Returns the early event that has ended a step. With `match`, that need not be the oldest, so the stored answer tells. */
function findUsed(saga: Underway, { step, answer }: DoneStep) {
  if (!hasTrait(saga.plan, step, 'match')) return keptFor(saga, step);
  return keptFor(saga, step, (each) => JSON.stringify(each) === JSON.stringify(answer));
}

function changePending(saga: SagaState, step: string, change: (pending: PendingStep) => PendingStep): SagaState {
  if (!('pending' in saga)) return saga;
  return { ...saga, pending: saga.pending.map((each) => (each.step === step ? change(each) : each)) };
}

/**
 * Starts the compensation. A custom format may store this event twice, once in its own form, and the later one counts.
 */
function compensating(saga: SagaState, { steps, ...cancellation }: Cancellation & { steps: string[] }): SagaState {
  if (saga.status !== 'running' && saga.status !== 'compensating') return saga;
  return advance({ ...saga, status: 'compensating', cancellation, stages: compensationStages(steps), pending: [] });
}

function compensationFailed(saga: SagaState, failure: { step: string; detail: string }): SagaState {
  if (saga.status !== 'compensating' && saga.status !== 'completing') return saga;
  return { status: 'compensation-failed', ...failure, halted: saga };
}

function resumed(saga: SagaState): SagaState {
  if (saga.status !== 'compensation-failed') return saga;
  return changePending(saga.halted, saga.step, (each) => ({ ...each, attempt: 1, resumed: each.resumed + 1 }));
}

function ended(saga: SagaState, outcome: Ended['outcome']): SagaState {
  const { input, parent, cancellation } = underway(saga) ?? {};
  const known = { ...(input && { input }), ...(parent && { parent }), ...(cancellation && { cancellation }) };
  const askedUsers = askedUsersOf(saga);
  return { status: 'ended', outcome, ...known, ...(askedUsers.length > 0 && { askedUsers }) };
}
