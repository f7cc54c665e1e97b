// Release 0.3.0 offers the guard under this import path.
export type { Execution, ExecutionContext, Executor } from '../runtime/commands/executor.ts';
export { Guard, guard } from '../runtime/commands/guard.ts';
