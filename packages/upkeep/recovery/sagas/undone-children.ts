import { childOf, outcomeOf, underway, type SagaState } from '@tradewind/core/sagas/domain/state.ts';
import type { SagaKind } from './kind.ts';

/**
 * Finds the children that are cancelled, although their parent has them as done. A recovery repairs children before
 * their parents, so their outcomes no longer change, and each is read once.
 */
export class UndoneChildren {
  readonly #kind: SagaKind;
  readonly #isCancelled = new Map<string, boolean>();

  constructor(kind: SagaKind) {
    this.#kind = kind;
  }

  /** Returns the steps of those found so far. */
  get steps(): string[] {
    return [...this.#isCancelled].flatMap(([step, isCancelled]) => (isCancelled ? [step] : []));
  }

  /** Reads the children that a saga has as done, unless it is cancelled itself. */
  async read(state: SagaState): Promise<void> {
    const saga = underway(state);
    if (!saga?.plan.flow || saga.status === 'compensating') return;
    for (const { step: instance, tolerated } of saga.done) {
      const [step, id] = [this.#kind.parts.commands.stepOf(instance), childOf(saga, instance)];
      if (step.kind !== 'child' || tolerated || id === '' || this.#isCancelled.has(instance)) continue;
      const child = await this.#kind.kinOf(step.saga.definition.name).load(id);
      this.#isCancelled.set(instance, outcomeOf(child) === 'cancelled');
    }
  }
}
