import { describePart } from '../../parts/describe-part.ts';
import { workerErrors } from '../../commands/runtime/errors.ts';
import type { PartContext } from '../../parts/part.ts';
import { staysConfined, type Confinable, type Uncommitted } from '../transactional.ts';

type Reach = Pick<PartContext, 'use' | 'http'>;

/**
 * Keeps the calls of a worker to its transaction, so that a call without an answer has nothing to undo. The receipt
 * promises that before the call begins, since the process may die during the call.
 */
export class Confinement {
  readonly #worker: string;
  readonly #definition: Confinable;
  readonly #context: PartContext;
  #holds: boolean;

  constructor(worker: string, definition: Confinable, context: PartContext) {
    this.#worker = worker;
    this.#definition = definition;
    this.#context = context;
    this.#holds = definition.confined === true;
  }

  /** Whether the worker says that it is confined, and was not seen to act outside. A plain `fetch` cannot be seen. */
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
        if (!staysConfined(this.#definition, part)) interrupt(describePart(part));
        return use(part);
      },
      http: http && { send: (request) => (interrupt(`the part that calls ${request.service}`), http.send(request)) },
    }).catch((error: unknown) => Promise.reject(interruption ?? error));
    hasReturned = !interruption;
    if (!interruption) return worked;
    await worked.transaction?.end();
    throw interruption;
  }

  #lift(what: string): Error {
    const text = `the worker ${this.#worker} is confined, and acts outside of its transaction: remove confined, and list ${what} in its uses`;
    if (this.#holds) this.#context.runtime.logger.warn({ code: 'declaration-doubtful' }, text);
    this.#holds = false;
    return workerErrors.error('worker-unavailable', text);
  }
}
