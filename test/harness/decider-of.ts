import type { Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { foldOf } from '@tradewind/core/state/fold.ts';
import type { Contract, EventIn, Named } from '@tradewind/messages/contract.ts';
import type { Decider } from '@tradewind/messages/decider.ts';

/** Gives the pure functions of a declared aggregate as a decider, for tests that play drawn commands. */
export function deciderOf<C extends Contract, State>({ rules }: Aggregate<string, C, State>) {
  const decide = ({ type, data }: Named, state: unknown) => [rules.decide[type]!(data, state, { now: 0 }) ?? []].flat();
  const { initial, evolve } = foldOf(rules);
  const decider: Decider<Named, Named, unknown> = { initial, evolve, decide };
  return decider as Decider<Named, EventIn<C>, State> & typeof decider as Decider<Named, EventIn<C>, State>;
}
