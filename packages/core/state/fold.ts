import { types } from 'node:util';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Decided } from '../parts/own-events.ts';
import type { Unique } from '../unique/rule.ts';
import { freeze, isolate } from './isolation.ts';

/** The definition of an aggregate, without the types of its messages and its state. */
export interface AggregateRules {
  name: string;
  /** The name in the aggregate's streams and snapshots. Default: `name`. */
  storedAs?: string;
  id: string;
  initial: unknown;
  decide: Record<string, (command: unknown, state: unknown, world: { now: number }) => Decided<Named>>;
  evolve: Record<string, (state: unknown, event: unknown) => unknown>;
  snapshots?: string;
  unique?: Unique<unknown>;
  leavesSealed?: boolean;
  correlatedBy?: string;
  closed?(state: unknown, world: { now: number }): boolean;
  gone?(state: unknown): boolean;
}

/** Builds the fold that turns an aggregate's events into its state, and changes no state that it is given. */
export function foldOf(rules: AggregateRules) {
  const evolve = (state: unknown, { type, data }: Named): unknown => {
    const step = rules.evolve[type];
    return step ? frozen(step(isolate(state), data)) : state;
  };
  return { initial: frozen(rules.initial), evolve };
}

function frozen(state: unknown): unknown {
  if (types.isPromise(state)) throw new TypeError('a state cannot be a promise');
  freeze(state);
  return state;
}

/** Runs `evolve` before events are stored. An event on which it throws would make its stream impossible to load. */
export function checkFoldable<State>(fold: () => State): State {
  try {
    return fold();
  } catch (cause) {
    throw new Error(`evolve must return a new state, and never throw: ${errorMessage(cause)}`, { cause });
  }
}
