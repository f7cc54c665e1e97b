// Release 0.3.0 offers the executor under this import path.
export {
  AggregateExecutor,
  checkFoldable,
  foldOf,
  type AggregateExecution,
  type AggregateRules,
} from '../runtime/commands/aggregate-executor.ts';
