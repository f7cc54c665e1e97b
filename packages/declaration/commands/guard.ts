// Release 0.3.0 offers the guard under this import path.
export { Guard, guard, type Execution, type ExecutionContext, type Executor } from '../runtime/commands/guard.ts';
