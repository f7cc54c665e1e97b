import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import type { DeliveryWorker } from '../delivery-worker.ts';
import type { TasksDatabase } from './database.ts';
import { isSessionOver, isTopologyChanged } from './failure.ts';
import { ConsumedQueue, type ClaimedDelivery } from './consumed-queue.ts';
import { HeldClaims, type Claimant } from './held-claims.ts';
import { queuesOf, type Publication } from './publication.ts';
import type { SessionKeeper, ConsumerSession, SendDone } from './session.ts';
import { PendingSettlements, settlementParameters, type PendingSettlement } from './settlements.ts';
import { runStep, type QueueFetch } from './step.ts';
import type { TopologyCache } from './topology-cache.ts';

const RECOVER = { name: 'tasks-recover', text: 'select tasks.recover($1, $2, $3) as stands' };

/** The most settlements (outcomes of deliveries) that one statement of the fetch loop writes. */
const MAX_SETTLEMENTS = 1_000;
/** After a step with fewer messages than this, the next waits a moment for more. */
const LIGHT_STEP = 8;
const RETRY_AFTER_MS = 200;

type PlannedFetch = QueueFetch & { consumed: ConsumedQueue };

/** Messages that wait to be published by the fetch loop's next statement. */
interface Handover {
  publication: Publication;
  resolve(waiting: Set<string> | undefined): void;
  reject(error: unknown): void;
}

interface Options {
  database: TasksDatabase;
  clock: Clock;
  logger?: Logger;
  sessionKeeper: SessionKeeper;
  topologies: TopologyCache;
  /** The polling interval of a queue when no wakeup arrives. */
  pollMs: number;
  /** After a statement with few messages, how long the next one waits for more. */
  lingerMs: number;
  /**
   * How long the outcome of a delivery waits to be written together with others, or with a fetch. No caller waits for
   * that.
   */
  settleMs: number;
  /** How long claims that are done wait for a heartbeat, before a step of their own writes them. */
  doneClaimsMs: number;
  /** Called with the queues to which claims have gone back. */
  onReleased(queues: Iterable<string>): void;
}

/**
 * Fetches and settles messages for all consumers of this process, in steps of one statement and one commit. Each step
 * writes the outcomes of finished deliveries, and fetches as many messages as the consumers have free slots. A step
 * also publishes what this process sends to its own consumers, so that they get it without another round trip.
 */
export class FetchLoop {
  readonly #options: Options;
  readonly #queues = new Map<string, ConsumedQueue>();
  readonly #settlements = new PendingSettlements();
  readonly claims = new HeldClaims(this.#queues, () => this.stepSoon());
  #handover: Handover | undefined;
  #stepping: Promise<void> | undefined;
  /** When the next step is due, if one waits. */
  #dueAt = Infinity;
  #cancelLinger: () => void = () => undefined;
  #cancelPoll: (() => void) | undefined;
  /** Whether a response was lost, so that the session may hold deliveries that no consumer has. */
  #unsure = false;
  #failing = false;
  #closed = false;
  /** The number of messages that the last step settled or fetched, and when it ended. */
  #load = 0;
  #endedAt = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  addConsumer(queue: string, worker: DeliveryWorker<ClaimedDelivery>): void {
    const consumed = this.#queues.get(queue) ?? new ConsumedQueue(queue, this.#options.clock);
    this.#queues.set(queue, consumed);
    consumed.addConsumer(worker);
    this.#pollLater();
    this.stepSoon();
  }

  /**
   * Removes a worker that has stopped, and resolves when its settlements are written, or after `ms`.
   * @returns whether it was the last of its queue.
   */
  async removeConsumer(queue: string, worker: DeliveryWorker<ClaimedDelivery>, ms: number): Promise<boolean> {
    this.claims.release(this.#queues.get(queue));
    await this.flushed(ms);
    this.claims.release(this.#queues.get(queue));
    if (this.#queues.get(queue)?.removeConsumer(worker) !== true) return false;
    this.#queues.delete(queue);
    return true;
  }

  /** Returns a queue, if this process consumes it. */
  consumed(queue: string): ConsumedQueue | undefined {
    return this.#queues.get(queue);
  }

  /** Undefined while the session may hold messages that no consumer has. */
  get claimant(): Claimant | undefined {
    return this.#unsure || this.#closed ? undefined : this.claims.claimant;
  }

  /** Notes that a commit with claims may have taken effect, although its answer was lost. */
  doubt(): void {
    this.#unsure = true;
    this.stepSoon();
  }

  settle(settled: PendingSettlement): void {
    this.#settlements.add(settled);
    this.stepSoon();
  }

  /** Lets a heartbeat write the claims that are done, if nothing else waits. It then takes the place of a step. */
  withDoneClaims<Result>(session: ConsumerSession, send: SendDone<Result>): Promise<Result> {
    const done = this.#stepping || !this.#settlements.areDoneClaims ? [] : this.#settlements.peek(MAX_SETTLEMENTS);
    if (done.length === 0 || done.some(({ claimed }) => claimed.session !== session.id)) return send([], []);
    const [queues, ids] = settlementParameters(done);
    const sending = send(queues, ids);
    // If the heartbeat fails, the claims stay for the next one, or for a step.
    this.#occupy(
      sending.then(
        () => this.#settlements.drop(done.length),
        () => undefined,
      ),
    );
    return sending;
  }

  /** Whether a consumer of this process could begin with one of these messages at once. */
  canHandOver({ copies }: Publication): boolean {
    if (this.#closed || this.#failing || this.#handover) return false;
    return copies.some(({ queue }) => (this.#queues.get(queue)?.freeSlots ?? 0) > 0);
  }

  /**
   * Publishes messages with the next step. Call it only if `canHandOver` allows it.
   * @returns the queues in which messages wait for a consumer; undefined if nothing was stored, and the messages must
   *   be routed again
   * @throws CodedError `tasks-unavailable`
   */
  handOver(publication: Publication): Promise<Set<string> | undefined> {
    return new Promise((resolve, reject) => {
      this.#handover = { publication, resolve, reject };
      this.stepSoon();
    });
  }

  close(): void {
    this.#closed = true;
    this.#handover?.resolve(undefined);
    this.#handover = undefined;
    this.#cancelPoll?.();
    this.#cancelLinger();
  }

  /** Signals that a message of a queue may come again before the next scan for work. */
  expectRetry(queue: string): void {
    jobOf(this.#options.clock, 'queue', queue).wake();
  }

  /** Signals that a queue may have messages. */
  wake(queue: string): void {
    const consumed = this.#queues.get(queue);
    if (!consumed || consumed.mayHaveMessages) return;
    consumed.mayHaveMessages = true;
    this.stepSoon();
  }

  /** Begins a step if there is a reason to: at the end of this event loop turn, or a moment later. */
  stepSoon(): void {
    if (this.#stepping || this.#closed) return;
    if (this.#handover || this.claims.isReleasing() || this.#unsure) return this.#stepNow();
    const fetching = this.#queuesToFetch().length > 0;
    if (!fetching && this.#settlements.size === 0) return;
    const { clock } = this.#options;
    const pause = this.#pause(fetching);
    if (pause <= 0) return this.#stepNow();
    if (clock.elapsed() + pause >= this.#dueAt) return;
    this.#cancelLinger();
    this.#dueAt = clock.elapsed() + pause;
    this.#cancelLinger = clock.after(pause, () => this.#stepNow());
  }

  /**
   * Returns the pause before the next step. A step costs much the same for one message as for fifty, so it waits for
   * more while messages arrive one by one.
   */
  #pause(fetching: boolean): number {
    const { clock, lingerMs, settleMs, doneClaimsMs } = this.#options;
    if (this.#settlements.hasWaiters || this.#settlements.size >= MAX_SETTLEMENTS) return 0;
    if (fetching) return this.#load < LIGHT_STEP ? this.#endedAt + lingerMs - clock.elapsed() : 0;
    return this.#settlements.areDoneClaims ? doneClaimsMs : settleMs;
  }

  /** Resolves when the settlements so far are written, or after `ms`. */
  async flushed(ms: number): Promise<void> {
    const end = new AbortController();
    const flushing = (async () => {
      await this.#stepping;
      const flushed = this.#settlements.flushed();
      this.stepSoon();
      await flushed;
    })();
    await Promise.race([flushing, this.#options.clock.sleep(ms, end.signal)]);
    end.abort();
  }

  #stepNow(): void {
    const stepping = new Promise<void>((resolve) => setImmediate(() => resolve(this.#step())));
    this.#occupy(stepping.then(() => void (this.#endedAt = this.#options.clock.elapsed())));
  }

  /** Begins no step until a statement has ended, whose promise does not reject. */
  #occupy(statement: Promise<void>): void {
    this.#cancelLinger();
    this.#dueAt = Infinity;
    this.#stepping = statement.then(() => {
      this.#stepping = undefined;
      this.stepSoon();
    });
  }

  #pollLater(): void {
    this.#cancelPoll ??= jobOf(this.#options.clock).after(this.#options.pollMs, () => {
      this.#cancelPoll = undefined;
      if (this.#queues.size === 0) return;
      for (const consumed of this.#queues.values()) {
        consumed.mayHaveMessages ||= jobOf(this.#options.clock, 'queue', consumed.queue).isAwake();
        if (consumed.isOverdue) this.claims.release(consumed);
      }
      this.stepSoon();
      this.#pollLater();
    });
  }

  #queuesToFetch(): ConsumedQueue[] {
    return [...this.#queues.values()].filter((consumed) => consumed.mayHaveMessages && consumed.freeSlots > 0);
  }

  #inFlight(): ClaimedDelivery[] {
    return [...this.#queues.values()].flatMap((consumed) => consumed.inFlight());
  }

  async #step(): Promise<void> {
    const { database, sessionKeeper, clock, logger, onReleased } = this.#options;
    const handover = this.#handover;
    this.#handover = undefined;
    try {
      const session = await sessionKeeper.current();
      if (this.#unsure) await this.#recover(session);
      this.claims.claimFor(session);
      while (this.claims.isReleasing()) onReleased(await this.claims.writeReleases(database, session));
      const waiting = await this.#exchange(session, handover?.publication);
      handover?.resolve(waiting);
      this.#failing = false;
    } catch (error) {
      this.#unsure = true;
      if (!this.#failing) logger?.warn({ err: error }, 'queues not worked on');
      this.#failing = true;
      handover?.reject(error);
      await clock.sleep(RETRY_AFTER_MS);
    }
  }

  /** Returns to their queues the deliveries that this session claimed in a response that was lost. */
  async #recover(session: ConsumerSession): Promise<void> {
    this.claims.abandon();
    const ids = [
      ...this.#inFlight().filter((claimed) => claimed.session === session.id),
      ...this.#settlements.ofSession(session.id),
    ].map(({ id }) => id);
    const [row] = await this.#options.database.rows<{ stands: boolean }>(RECOVER, [session.id, session.epoch + 1, ids]);
    if (!row?.stands) await this.#options.sessionKeeper.discard(session);
    session.epoch += 1;
    this.#unsure = false;
  }

  /** @returns the queues in which published messages wait for a consumer, or undefined if the server refused the step */
  async #exchange(session: ConsumerSession, publication: Publication | undefined): Promise<Set<string> | undefined> {
    const { database, sessionKeeper, logger } = this.#options;
    const pending = this.#settlements.peek(MAX_SETTLEMENTS);
    const settled = pending.filter(({ claimed }) => claimed.session === session.id);
    if (settled.length < pending.length)
      logger?.warn({ refused: pending.length - settled.length }, 'settled too late: others have these tasks');
    const published = queuesOf(publication);
    const { fetches, release } = await this.#planFetches(published);
    try {
      const claimed = await runStep(database, { session, settled, fetches, publication });
      this.#settlements.drop(pending.length);
      this.#load = pending.length + claimed.flat().length;
      const waiting = new Set(published);
      for (const [at, fetch] of fetches.entries())
        if (this.#dispatch(fetch, claimed[at] ?? [])) waiting.delete(fetch.name);
      return waiting;
    } catch (error) {
      for (const { consumed } of fetches) consumed.mayHaveMessages = true;
      if (isSessionOver(error)) await sessionKeeper.discard(session);
      else if (!isTopologyChanged(error)) throw error;
      return undefined;
    } finally {
      release();
    }
  }

  /**
   * Plans the fetches of the next step. The queues that the step publishes to are fetched from too, so that older
   * messages and due retries are delivered before the new ones.
   */
  async #planFetches(published: Set<string>): Promise<{ fetches: PlannedFetch[]; release(): void }> {
    const { topologies, clock } = this.#options;
    const { queues } = await topologies.cached();
    for (const queue of published) this.wake(queue);
    const fetches = this.#queuesToFetch().flatMap((consumed) => {
      const { queue: name, freeSlots: slots, watermark } = consumed;
      const queue = queues.get(name);
      if (!queue) return [];
      consumed.mayHaveMessages = false;
      return [{ consumed, name, queue, slots, floor: watermark.scanFrom(clock.elapsed()) }];
    });
    const releases = fetches.map(({ consumed }) => consumed.holdOffers());
    return { fetches, release: () => releases.forEach((release) => release()) };
  }

  /**
   * Hands claimed deliveries to their consumers.
   * @returns whether the fetch has emptied its queue
   */
  #dispatch({ consumed, slots }: PlannedFetch, deliveries: ClaimedDelivery[]): boolean {
    consumed.watermark.scanned(this.#options.clock.elapsed(), deliveries.at(-1)?.id ?? 0);
    consumed.hasBacklog = deliveries.length === slots || this.claims.isReleasing(consumed.queue);
    if (consumed.hasBacklog) consumed.mayHaveMessages = true;
    for (const claimed of deliveries)
      if (!consumed.dispatch(claimed)) this.#settlements.add({ claimed, settlement: { type: 'back' } });
    return deliveries.length < slots;
  }
}
