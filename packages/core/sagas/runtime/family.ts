import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { SAGA_LOST, toDetail } from '../../commands/engine-events.ts';
import type { ChildStep, SagaDefinition } from '../definition.ts';
import type { Parent, Plan } from '../domain/events.ts';
import { PARENT_STEP } from '../domain/flow.ts';
import { suffixOf } from '../domain/instance.ts';
import type { Origin } from '../domain/inputs.ts';
import {
  cancellationOf,
  childOf,
  isHeld,
  outcomeOf,
  parentOf,
  type SagaState,
  type Underway,
} from '../domain/state.ts';
import type { SagaInput } from '../domain/transition.ts';
import type { Cause } from './changes.ts';
import type { SagaCommands } from './commands.ts';

/** The sagas of one kind, as their parents and children see them. */
export interface Kin {
  definition: SagaDefinition;
  choosePlan(): Plan;
  load(id: string): Promise<SagaState>;
  /** Returns a saga as this process last knew it. */
  peek(id: string): { state: SagaState };
  apply(id: string, input: SagaInput, cause: Cause, origin?: Origin): Promise<void>;
}

const PARENT_CANCELLED = { reason: 'parent-cancelled' };
/** The most sagas of one nudge that are visited at a time. */
const VISITS_AT_ONCE = 50;

/**
 * Keeps parents and their children in step. A visit reads their states and does what follows from them, so it can be
 * repeated, and run by several processes at once.
 */
export class Family {
  readonly #own: Kin;
  readonly #commands: SagaCommands;
  readonly #kinOf: (saga: string) => Kin;

  constructor(own: Kin, commands: SagaCommands, kinOf: (saga: string) => Kin) {
    this.#own = own;
    this.#commands = commands;
    this.#kinOf = kinOf;
  }

  /** @param about the ids of the children to look at. Default: the parent, and all children that the saga waits for. */
  async visit(id: string, cause: Cause, about?: string[]): Promise<void> {
    const saga = await this.#own.load(id);
    if (!('pending' in saga)) return;
    const isMeant = (step: string) =>
      this.#commands.stepOf(step).kind === 'child' && (about?.includes(childOf(saga, step)) ?? true);
    const steps = saga.pending.map(({ step }) => step).filter(isMeant);
    await Promise.all(steps.map((step) => this.#visitChild(id, saga, step, cause)));
    if (!about && saga.status === 'running' && saga.parent?.holds) await this.#follow(id, saga.parent, cause);
  }

  /** Visits the sagas of a nudge. One that fails holds up none of the others, and its error keeps the nudge due. */
  async visitAll({ ids, about }: { ids: string[]; about?: string[] }, cause: Cause): Promise<void> {
    const errors: unknown[] = [];
    const visit = (id: string) => this.visit(id, cause, about).catch((error: unknown) => void errors.push(error));
    for (let at = 0; at < ids.length && !errors.some(isOutage); at += VISITS_AT_ONCE)
      await Promise.all(ids.slice(at, at + VISITS_AT_ONCE).map(visit));
    if (errors.length > 0) throw errors[0];
  }

  async #visitChild(id: string, saga: Underway, instance: string, cause: Cause): Promise<void> {
    const step = this.#commands.stepOf(instance) as ChildStep;
    const [kin, childId] = [this.#kinOf(step.saga.definition.name), childOf(saga, instance)];
    const isUndo = step.undoes !== undefined;
    const forward = isUndo ? step.undoes + suffixOf(instance) : instance;
    const parent = { saga: this.#own.definition.name, id, step: forward, holds: saga.status !== 'completing' };
    let child = await kin.load(childId);
    if (child.status === 'absent') {
      // A child that is undone before its start is stored as cancelled, so that a slower process cannot start it.
      const start = {
        input: this.#commands.childInputOf(saga, forward),
        plan: planOf(kin, parent),
        parent,
        owner: saga.owner,
      };
      const origin = saga.since === undefined ? undefined : { time: saga.since };
      await kin.apply(
        childId,
        { type: 'start', ...start, ...(isUndo && { cancelled: PARENT_CANCELLED }) },
        cause,
        origin,
      );
      child = await findStarted(kin, childId);
    }
    if (isUndo && child.status === 'running' && isChildOf(child, parent))
      return kin.apply(childId, { type: 'cancel', isDecided: true, ...PARENT_CANCELLED }, cause);
    const input = isUndo ? hearUndone(instance, child, parent) : hear(instance, child, parent, childId);
    if (input) await this.#own.apply(id, input, cause);
  }

  /** Confirms a child when its parent is confirmed, and cancels one whose parent will not ask it to. */
  async #follow(id: string, { saga, id: parentId }: Parent, cause: Cause): Promise<void> {
    const parent = await this.#kinOf(saga).load(parentId);
    if (outcomeOf(parent) === 'confirmed') return this.#own.apply(id, { type: 'done', step: PARENT_STEP }, cause);
    if (parent.status === 'absent' || parent.status === 'ended' || isLost(parent))
      await this.#own.apply(id, { type: 'cancel', isDecided: true, ...PARENT_CANCELLED }, cause);
  }
}

/** The cache has a child that this process has just started. Any later change that matters to the parent comes with a nudge. */
async function findStarted(kin: Kin, id: string): Promise<SagaState> {
  const { state } = kin.peek(id);
  return state.status === 'absent' ? kin.load(id) : state;
}

function planOf(kin: Kin, { holds }: Parent): Plan {
  const plan = kin.choosePlan();
  return holds ? { ...plan, steps: [...plan.steps, [PARENT_STEP]] } : plan;
}

function isLost(saga: SagaState): boolean {
  return cancellationOf(saga)?.reason === SAGA_LOST;
}

/** A child that a recovery has recreated no longer knows its parent. */
function isChildOf(child: SagaState, { saga, id, step }: Parent): boolean {
  const parent = parentOf(child);
  return parent ? parent.saga === saga && parent.id === id && parent.step === step : isLost(child);
}

/** Returns what a child's state means for the step that started it. A cancelled child is heard once it has undone all. */
function hear(step: string, child: SagaState, parent: Parent, childId: string): SagaInput | undefined {
  const rejected = (reason: string, detail: string): SagaInput => ({
    type: 'rejected',
    step,
    detail: toDetail(detail),
    tolerable: { reason },
  });
  if (!isChildOf(child, parent)) return rejected('saga-exists', `another saga has the id ${childId}`);
  if (child.status !== 'ended') return isHeld(child) ? { type: 'done', step } : undefined;
  if (!child.cancellation) return { type: 'done', step };
  const { reason, detail } = child.cancellation;
  return rejected(reason, detail === undefined ? reason : `${reason}: ${detail}`);
}

function hearUndone(step: string, child: SagaState, parent: Parent): SagaInput | undefined {
  return child.status === 'ended' || !isChildOf(child, parent) ? { type: 'done', step } : undefined;
}
