// Releases offer these names of the engine under this import path.
export { CommandDispatcher as Guard, dispatcherPart as guard } from '@tradewind/engine/commands/dispatcher.ts';
export type { Executor } from '@tradewind/engine/commands/executor.ts';
export type { Execution, ExecutionContext } from './execution.ts';
