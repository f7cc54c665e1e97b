import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { ProcessRegistry, type Entries } from '../../parts/runtime/process-registry.ts';
import type { Plan } from '../domain/events.ts';
import {
  areAlike,
  choosePlan,
  findClash,
  isInputKnown,
  knowsLess,
  type Abilities,
  type Roster,
  type RosterEntry,
} from '../domain/roster.ts';
import { sagaErrors } from '../errors.ts';
import { findStranded, type LoadSaga } from './stranded.ts';

const levels = new TypedLevels<Entries<RosterEntry>>('roster', {});
const READ_INTERVAL_MS = 2_000;
const RENEW_AFTER_MS = 4_000;
/** How long a starting process waits for others to finish the sagas that it could not continue. */
const DRAIN_WITHIN_MS = 40_000;

/**
 * Tells the other processes of a service which steps this one knows, and learns theirs, through their common store. A
 * new saga gets only steps that all of them know.
 */
export class Presence {
  readonly #store: EventStore;
  readonly #runtime: ServiceRuntime;
  readonly #sagas: Abilities;
  readonly #load: LoadSaga | undefined;
  readonly #registry: ProcessRegistry<RosterEntry>;
  #since = 0;
  #others: Roster = {};
  readonly #plans = new Map<string, Plan | undefined>();

  constructor(store: EventStore, runtime: ServiceRuntime, sagas: Abilities, load?: LoadSaga) {
    this.#store = store;
    this.#runtime = runtime;
    this.#sagas = sagas;
    this.#load = load;
    this.#registry = new ProcessRegistry(store, runtime, { levels, renewAfterMs: RENEW_AFTER_MS });
  }

  /**
   * Returns the plan for a new saga of this kind.
   * @throws CodedError `saga-not-deployed`
   */
  planOf(saga: string): Plan {
    const plan = this.#plans.get(saga);
    if (!plan)
      throw sagaErrors.error('saga-not-deployed', `not every process knows this version of the saga ${saga} yet`);
    return plan;
  }

  /**
   * Joins the roster, and waits until no saga in progress needs a step that this process lacks.
   * @throws CodedError `declaration-invalid` if that does not come about
   */
  async start(): Promise<Stoppable> {
    const { clock } = this.#runtime;
    this.#since = clock.now();
    await this.#waitUntilSolved(() => this.#findClash());
    await this.#renew();
    const renewing = this.#keepRenewing();
    try {
      // Wait until the others have seen this process, and no longer start sagas that it could not continue.
      if (knowsLess(this.#others, this.#sagas)) await clock.sleep(2 * READ_INTERVAL_MS);
      await this.#waitUntilSolved(() =>
        findStranded(this.#sagas, { store: this.#store, now: clock.now(), load: this.#load }),
      );
    } catch (error) {
      await renewing.stop();
      throw error;
    }
    return renewing;
  }

  /**
   * Waits until `findFault` finds nothing. Only other processes can resolve a fault, by ending or by finishing their
   * sagas.
   */
  async #waitUntilSolved(findFault: () => Promise<string | undefined>): Promise<void> {
    const { clock, logger } = this.#runtime;
    const end = clock.elapsed() + DRAIN_WITHIN_MS;
    for (let fault = await findFault(); fault !== undefined; fault = await findFault()) {
      if (Object.keys(this.#others).length === 0 || clock.elapsed() >= end) refuseDeclaration(fault);
      logger.warn({ fault }, 'the start waits for other processes of this service');
      await clock.sleep(READ_INTERVAL_MS);
    }
  }

  async #findClash(): Promise<string | undefined> {
    this.#learn((await this.#registry.read()).others);
    const clash = findClash(this.#others, this.#entry());
    return (
      clash && `other processes still give the saga ${clash.saga} the step ${clash.step}: keep it, with retired: true`
    );
  }

  #keepRenewing(): Stoppable {
    const { clock, logger } = this.#runtime;
    const job = startJob(clock, {
      kind: 'roster',
      pausesFirst: true,
      everyMs: READ_INTERVAL_MS,
      // Entries expire during a rest, so processes that must know of each other's differences do not rest.
      rests: () => areAlike(this.#others, this.#sagas),
      run: () => this.#renew(),
      onError: (err) =>
        logger.info({ err }, 'this process cannot renew its entry in the list of processes that run sagas'),
    });
    return {
      stop: async () => {
        await job.stop();
        // A failed removal is ignored, since the entry expires anyway.
        await this.#registry.announce(undefined).catch(() => undefined);
      },
    };
  }

  async #renew(): Promise<void> {
    this.#learn(await this.#registry.announce(this.#entry()));
  }

  #learn(others: Roster): void {
    this.#others = others;
    const roster = { [this.#registry.id]: this.#entry(), ...others };
    for (const [saga, { inputVersion, writtenInput = inputVersion }] of Object.entries(this.#sagas))
      this.#plans.set(saga, isInputKnown(roster, saga, writtenInput) ? choosePlan(roster, saga) : undefined);
  }

  #entry(): RosterEntry {
    return { since: this.#since, sagas: this.#sagas };
  }
}
