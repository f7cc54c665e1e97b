import type { CommandType, DataOf, Named } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { RetryPolicy } from '@tradewind/tasks/port.ts';
import { dispatcher } from '../commands/dispatcher.ts';
import { CommandKept } from '../commands/engine-events.ts';
import { commandSettings } from '../commands/handler.ts';
import { toHandling } from '../commands/handling.ts';
import type { Decided, NamesIn } from '../parts/own-events.ts';
import type { Part, PartContext } from '../parts/part.ts';
import { checkLimits, type Bounds, type Limits } from '../workers/limits.ts';
import { bindQueue, type WorkerQueue } from '../workers/queue.ts';
import { toRetryPolicy, type Retries } from '../workers/retries.ts';
import { checkConfined, type Transactional } from '../workers/transactional.ts';

export interface WorkContext extends Pick<PartContext, 'use' | 'runtime' | 'http'> {
  /** An idempotency key that is the same for every attempt at this command. Pass it to the external system. */
  key: string;
  /** The tenant that the command belongs to, in a system that has tenants. */
  tenant: string | undefined;
  /** For a compensation, the `key` of the command that it undoes. */
  undoes: string | undefined;
  /** Set if the command was a dead letter, and later commands of its key may have run since. */
  isLate?: boolean;
  /**
   * In a worker with `limits`, a number that is higher than that of each earlier call for the same key. The external system can
   * keep the highest that it has seen, and refuse a call with a lower one.
   */
  fencingToken?: number;
  /**
   * Aborts at the call's deadline, and when the process stops or has lost its lease. The call holds its key and its place until it
   * has returned. If it still runs 3 minutes after its deadline, its process is replaced.
   */
  signal: AbortSignal;
  /** The command's correlation id and trace context, to pass on to the external system. */
  lineage?: Pick<Lineage, 'correlationid' | 'traceparent'>;
}

export type Worked = Decided<Named> | void;

export interface WorkerDefinition<Command extends CommandType, Result, Db = unknown, StandIn = unknown> {
  /** Ports, settings and other parts that `run` gets from `use`. */
  uses?: readonly Part[];
  /** For a command with an `exchange` of its own: the worker's durable queue, and the patterns that bind it there. */
  queue?: WorkerQueue;
  /** How long a call may take. Then its signal aborts, and it is tried again once it has returned. Default 5 minutes. */
  deadline?: Duration;
  /** How many calls may run at once and begin in a second, over all processes: in all, and for each key. */
  limits?: Limits<DataOf<Command>>;
  /** Says which commands start first when many wait: from 1, the most urgent, to 5. Default 3. */
  priority?(command: DataOf<Command>): number;
  /** How often a call that throws is tried, and the waits between. */
  retries?: Retries;
  /** The service's tables. `run` then gets `db`, whose writes commit together with its answer, or not at all. */
  transaction?: Transactional<Db, StandIn>;
  /**
   * With `transaction`: says that `run` has no effect but its writes to `db`. A call that is rolled back then needs no undo.
   * Otherwise the command is run to its end, and is then undone.
   */
  confined?: boolean;
  /**
   * Says what had the command before, and that the worker's outside system knows its keys. After a handler, a compensation can get a
   * key in `undoes` that was never used.
   */
  replaces?: 'handler' | 'program';
  /** With `transaction`: what a simulation calls in the place of `run`. Its `db` is the stand-in of the tenant's tables. */
  simulate?(
    command: DataOf<Command>,
    context: Pick<WorkContext, 'key' | 'tenant' | 'undoes'> & { db: NoInfer<StandIn> },
  ): Worked;
  /**
   * Performs the command, possibly more than once for a key. Throw a `Refusal` to reject it, or `RetryAfter` to
   * have it tried later. Any other error is retried. It returns events, or one command for an aggregate in `uses`.
   */
  run(command: DataOf<Command>, context: WorkContext & { db: NoInfer<Db> }): Result;
}

/** A worker with its checked options. */
export interface DeclaredWorker<Command extends CommandType, Db, StandIn> {
  name: string;
  storedAs: string;
  command: Command;
  definition: WorkerDefinition<Command, Worked | Promise<Worked>, Db, StandIn>;
  deadlineMs: number | undefined;
  keyIn: ((data: DataOf<Command>) => string) | undefined;
  retry: RetryPolicy | undefined;
  /** Its stack has the line that declares the worker. */
  declaredAt: Error;
}

export interface WorkerPart<Command extends CommandType = CommandType, Db = unknown, StandIn = unknown> extends Part<
  undefined,
  never
> {
  readonly kind: 'worker';
  /** Returns the worker as a part of this service. The command of a reaction's worker is named after its service. */
  declaredIn(service: string): DeclaredWorker<Command, Db, StandIn>;
}

const OPTIONS: KnownOptions<WorkerDefinition<CommandType, unknown>> = {
  uses: 'plain',
  queue: 'plain',
  deadline: 'guard',
  limits: 'guard',
  priority: 'plain',
  retries: 'plain',
  transaction: 'guard',
  confined: 'plain',
  replaces: 'plain',
  simulate: 'plain',
  run: 'plain',
};

const BOUNDS: KnownOptions<Bounds> = { atOnce: 'guard', perSecond: 'guard' };

const RETRIES: KnownOptions<Retries> = { attempts: 'plain', wait: 'plain', maxWait: 'plain' };

/**
 * Declares a worker: the handler of a command that has external effects through a port. Its events go to the stream
 * `COMMAND:SAGA-ID`.
 */
export function worker<
  Command extends CommandType,
  Result extends Worked | Promise<Worked>,
  Db = undefined,
  StandIn = never,
>(
  command: Command,
  definition: WorkerDefinition<Command, Result, Db, StandIn>,
): Part<undefined, NamesIn<Awaited<Result>>> {
  return declareWorker(command, definition);
}

/** Checks the options of a worker, and returns its part with the data that the runtime reads. */
export function declareWorker<Command extends CommandType, Db, StandIn>(
  command: Command,
  definition: DeclaredWorker<Command, Db, StandIn>['definition'],
): WorkerPart<Command, Db, StandIn> {
  const { uses = [], deadline, limits, retries, run } = definition;
  if (command?.kind !== 'command' || typeof run !== 'function')
    refuseDeclaration('a worker needs a command of a contract first, then an object with the function run');
  const name = kebabCase(command.type);
  const doubts = reviewWorker(`the worker ${name}`, definition);
  checkConfined(name, definition);
  checkPriority(name, definition.priority);
  const storedAs = kebabCase(command.formerly ?? command.type);
  const deadlineMs =
    deadline === undefined ? undefined : toMilliseconds(deadline, `the deadline of the worker ${name}`);
  const keyIn = limits && checkLimits(limits, name, command);
  const retry = retries && toRetryPolicy(retries, name);
  const declaredAt = new Error(`the worker ${name} is declared here`);
  const { queued, needs } = bindQueue(name, command, definition.queue);
  return {
    kind: 'worker',
    name,
    storedAs,
    handling: toHandling(`the worker ${name}`, 'worker', definition.replaces, ['handler', 'program']),
    isPaced: (retries ?? limits) !== undefined,
    ...withTables(name, definition, [dispatcher, commandSettings, ...uses]),
    needs: () => ({ ...needs, publishes: [CommandKept] }),
    warnings: () => doubts,
    declaredIn: () => ({ name, storedAs, command: queued, definition, deadlineMs, keyIn, retry, declaredAt }),
  };
}

/** Adds the tables of a worker's transaction to the parts that it uses. */
function withTables(
  name: string,
  { transaction, simulate }: { transaction?: Transactional<unknown, unknown>; simulate?: unknown },
  uses: Part[],
): Pick<Part, 'uses' | 'unplayed'> {
  if (transaction === undefined) return { uses };
  if (typeof transaction?.begin !== 'function')
    refuseDeclaration(`the transaction of the worker ${name} must be what tables(…) has returned`);
  if (typeof simulate !== 'function')
    refuseDeclaration(
      `the worker ${name} has a transaction, so it needs the function simulate, which stands in for run in a simulation`,
    );
  return { uses: [...uses, transaction], unplayed: `run of the worker ${name}` };
}

function reviewWorker(subject: string, definition: { limits?: { each?: unknown }; retries?: unknown }): string[] {
  const { limits, retries } = definition;
  return [
    ...reviewOptions(subject, definition, OPTIONS),
    ...reviewOptions(`limits of ${subject}`, limits, { ...BOUNDS, each: 'guard' }),
    ...reviewOptions(`limits.each of ${subject}`, limits?.each, { ...BOUNDS, by: 'plain', keep: 'plain' }),
    ...reviewOptions(`retries of ${subject}`, retries, RETRIES),
  ];
}

function checkPriority(name: string, priority: unknown): void {
  if (priority !== undefined && typeof priority !== 'function')
    refuseDeclaration(`the priority of the worker ${name} must be a function of its command, which returns 1 to 5`);
}
