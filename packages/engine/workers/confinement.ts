import type { Part, PartContext } from '@tradewind/declaration/part.ts';
import { workerErrors } from './errors.ts';
import type { Uncommitted } from '@tradewind/declaration/workers/transactional.ts';

/** The kinds of parts through which a worker can only read. Any other kind may have an effect. */
const READ_ONLY = new Set(['settings', 'view', 'question', 'aggregate']);

type Reach = Pick<PartContext, 'use' | 'http'>;

/**
 * Keeps the calls of a worker to its transaction, so that a call without an answer has nothing to undo. The receipt
 * promises that before the call begins, since the process may die during the call.
 */
export class Confinement {
  readonly #worker: string;
  readonly #transaction: Part | undefined;
  readonly #context: PartContext;
  #holds: boolean;

  constructor(
    worker: string,
    { transaction, uses = [] }: { transaction?: Part; uses?: readonly Part[] },
    context: PartContext,
  ) {
    this.#worker = worker;
    this.#transaction = transaction;
    this.#context = context;
    this.#holds = transaction !== undefined && uses.every((part) => this.#allows(part));
  }

  /** Whether the worker has a transaction, and is not known to use anything with an effect outside of it. */
  get holds(): boolean {
    return this.#holds;
  }

  /**
   * Runs a confined call. `use` also gives parts that the worker does not list. A call that asks for such a port is
   * rolled back before it gets the adapter, whatever it catches, and this process confines the worker no more.
   * @throws CodedError `worker-unavailable`, which uses up no attempt, or what `call` throws
   */
  async run<Result>(call: (reach: Reach) => Promise<Uncommitted<Result>>): Promise<Uncommitted<Result>> {
    const { use, http } = this.#context;
    let interruption: Error | undefined;
    let hasReturned = false;
    const interrupt = (what: string): void => {
      const error = this.#lift(what);
      // Work that a call has left behind would not be run again, so it goes on.
      if (!hasReturned) throw (interruption = error);
    };
    const worked = await call({
      use: (part) => {
        if (!this.#allows(part)) interrupt(`the ${part.kind} ${part.name ?? 'part'}`);
        return use(part);
      },
      http: http && { send: (request) => (interrupt(`the part that calls ${request.service}`), http.send(request)) },
    }).catch((error: unknown) => Promise.reject(interruption ?? error));
    hasReturned = !interruption;
    if (!interruption) return worked;
    await worked.transaction?.end();
    throw interruption;
  }

  #allows(part: Part): boolean {
    return part === this.#transaction || READ_ONLY.has(part.kind);
  }

  #lift(what: string): Error {
    const text = `the worker ${this.#worker} has a transaction, and acts outside of it: list ${what} in its uses`;
    if (this.#holds) this.#context.runtime.logger.warn({ code: 'declaration-doubtful' }, text);
    this.#holds = false;
    return workerErrors.error('worker-unavailable', text);
  }
}
