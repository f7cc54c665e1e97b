// Releases offer these names of the engine under this import path.
import { AggregateExecutor as Executor } from '@tradewind/engine/aggregates/executor.ts';
import type { RunningAggregate } from './execution.ts';

export const AggregateExecutor = Executor;
export type AggregateExecutor = RunningAggregate;
export { checkFoldable, foldOf, type AggregateRules } from '../state/fold.ts';
export type { AggregateExecution } from './execution.ts';
