import { scopedText } from '@tradewind/messages/tenant.ts';
import type { PartContext } from '../../parts/part.ts';
import type { KnownStates } from './known-states.ts';
import { blamesProvider, postponedFor } from './retries.ts';
import { PROBE_EVERY_MS, probingOf, statusOf, type Probing, type WorkerState } from './state.ts';

/** A provider counts as down once this many different commands have failed in a process, with no success between. */
const FAILURES_IN_ROW = 10;
/** After this long without a probe, a command may have a second turn, and a probe that hangs is no longer waited for. */
const LONGEST_GAP_MS = 5_000;
const MAX_REMEMBERED = 100_000;

/** A command, with the time at which its delivered message was sent. */
interface Asking {
  id: string;
  time: string;
  tenant?: string | undefined;
}

/**
 * Holds the commands of one worker in their queue while it is paused, or while its provider is down. Such a provider gets the
 * first call of each command, since poison looks like an outage. Of the other calls it gets one a second, as a probe. Any
 * success ends that.
 */
export class Gate {
  readonly #worker: string;
  readonly #states: KnownStates;
  readonly #runtime: PartContext['runtime'];
  /** The commands that are known to have failed since the last success. */
  readonly #failed = new Set<string>();
  /** The commands that have had their turn as a probe. */
  readonly #probed = new Set<string>();
  #lastFailed: string | undefined;
  #runningProbe: string | undefined;
  #isWriting = false;
  #wasProbing = false;

  /** @param worker the worker's queue. */
  constructor(context: Pick<PartContext, 'runtime'>, states: KnownStates, worker: string) {
    this.#worker = worker;
    this.#states = states;
    this.#runtime = context.runtime;
    states.add(worker);
  }

  /** Whether nothing is known to hold a command back. */
  get isOpen(): boolean {
    return statusOf(this.#state, this.#runtime.clock.now()) === 'running';
  }

  hasFailed(commandId: string): boolean {
    return this.#failed.has(commandId);
  }

  /**
   * Turns a delivery away before it costs a statement, if it would not be admitted.
   * @throws OutcomeError that sends the command back to its queue
   */
  async check(command: Asking, hasFailed = this.hasFailed(command.id)): Promise<void> {
    const reading = this.#states.refresh(!this.isOpen);
    if (reading) await reading;
    if (this.#state.paused) throw this.#postponed('an operator to resume its worker', command);
    const probing = this.#noteProbing();
    if (probing && hasFailed && !this.#isTurnOf(command.id, probing)) throw this.#waitsForProbe(command);
  }

  /**
   * Lets a call begin.
   * @throws OutcomeError that sends the command back to its queue
   */
  async admit(command: Asking, hasFailed: boolean): Promise<void> {
    await this.check(command, hasFailed);
    if (hasFailed && this.#noteProbing() && !(await this.#claimProbe(command))) throw this.#waitsForProbe(command);
  }

  /** Makes a call, and learns from its end whether the provider is up. */
  watch<Result>(command: Omit<Asking, 'time'>, call: () => Promise<Result>): Promise<Result> {
    const end = () => void (this.#runningProbe === command.id && (this.#runningProbe = undefined));
    return call().then(
      async (result) => (end(), await this.#noteSuccess(), result),
      async (error: unknown) => {
        end();
        if (blamesProvider(error)) await this.#noteFailure(command);
        throw error;
      },
    );
  }

  get #state(): WorkerState {
    return this.#states.of(this.#worker);
  }

  /** Returns the probing that is under way. When one has ended, the failures before its end count no more. */
  #noteProbing(): Probing | undefined {
    const probing = probingOf(this.#state, this.#runtime.clock.now());
    if (this.#wasProbing && !probing) this.#forgetFailures();
    this.#wasProbing = probing !== undefined;
    return probing;
  }

  #forgetFailures(): void {
    if (this.#failed.size > 0) this.#failed.clear();
    if (this.#probed.size > 0) this.#probed.clear();
  }

  #isTurnOf(commandId: string, probing: Probing): boolean {
    return !this.#isWriting && this.#isDue(commandId, probing);
  }

  #isDue(commandId: string, { probedAt }: Probing): boolean {
    const yields = this.#probed.has(commandId) || this.#runningProbe !== undefined;
    return Math.abs(this.#runtime.clock.now() - probedAt) >= (yields ? LONGEST_GAP_MS : PROBE_EVERY_MS);
  }

  /** @returns whether the call may begin: as the next probe, or because the probing has ended. */
  async #claimProbe({ id }: Asking): Promise<boolean> {
    const isClaimed = await this.#write((state, now) => {
      const probing = probingOf(state, now);
      if (!probing || state.paused || !this.#isDue(id, probing)) return undefined;
      return { ...state, probing: { ...probing, probedAt: now, key: this.#lastFailed ?? probing.key } };
    });
    if (!isClaimed) return this.isOpen;
    if (this.#probed.has(id)) this.#probed.clear();
    this.#probed.add(id);
    this.#runningProbe = id;
    return true;
  }

  async #noteSuccess(): Promise<void> {
    this.#forgetFailures();
    if (!this.#noteProbing()) return;
    const worker = this.#worker;
    if (await this.#write((state) => state.probing && { ...state, probing: undefined }))
      this.#runtime.logger.info({ worker }, `a call of the worker ${worker} has succeeded, so its commands go on`);
  }

  async #noteFailure({ id, tenant }: Omit<Asking, 'time'>): Promise<void> {
    const isProbing = this.#noteProbing() !== undefined;
    const [worker, key] = [this.#worker, scopedText(tenant, id)];
    this.#remember(id);
    this.#lastFailed = key;
    if (isProbing || this.#failed.size < FAILURES_IN_ROW) return;
    const begin = (state: WorkerState, now: number) =>
      probingOf(state, now) ? undefined : { ...state, probing: { since: now, probedAt: now, key } };
    if (await this.#write(begin))
      this.#runtime.logger.warn(
        { code: 'worker-probing', worker },
        `the worker ${worker} has failed for ${FAILURES_IN_ROW} commands in a row: until a call succeeds, it repeats only one call a second`,
      );
  }

  /** Changes the state, unless this process is doing so already. A write that fails is made up for by a later call. */
  async #write(decide: (state: WorkerState, now: number) => WorkerState | undefined): Promise<boolean> {
    if (this.#isWriting) return false;
    const { clock, logger } = this.#runtime;
    this.#isWriting = true;
    try {
      return await this.#states.change(this.#worker, (state) => decide(state, clock.now()));
    } catch (err) {
      logger.info({ err, worker: this.#worker }, 'the state of a worker was not recorded');
      return false;
    } finally {
      this.#isWriting = false;
    }
  }

  #remember(commandId: string): void {
    if (this.#failed.size >= MAX_REMEMBERED) this.#forgetFailures();
    this.#failed.add(commandId);
  }

  #waitsForProbe(command: Asking): Error {
    this.#remember(command.id);
    return this.#postponed('its provider, which is probed', command);
  }

  #postponed(what: string, { time }: Asking): Error {
    const { clock, random } = this.#runtime;
    return postponedFor(what, clock.now() - Date.parse(time), random);
  }
}
