import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import {
  hasChanges,
  type Backlogs,
  type BacklogStep,
  type BacklogView,
  type ClaimedRow,
} from '@tradewind/event-store/backlog.ts';
import type { AllBounds } from '../../../workers/limits.ts';
import { choose, countRecentKeys, hasRate, WINDOW_MS, type Backlog, type Choice, type Share } from './choose.ts';
import { ClockSteps } from './clock-steps.ts';
import { lastTokenOf, tokenOf } from './fencing.ts';
import { GRACE_MS, Lease, LEASE_MS, type Moment } from './lease.ts';
import { isClosed, isRekeying, withChange, type StateChange, type WorkerState } from './state.ts';
import { Steps, type Changes } from './steps.ts';

const RENEW_AFTER_MS = 4_000;
const AFTER_FAILURE_MS = 500;
/** While over half of the slots are in use, a step waits this long for more calls to end, so that they share its statement. */
const GATHER_MS = 10;
/**
 * The least time until a row that comes due is looked for: if no other is due, beside rows that cannot start, and while the
 * worker is closed. The longest bounds the delay after a jump of the store's clock.
 */
const LOOK_AFTER_MS = { alone: 1, besideOthers: 250, closed: 5_000, longest: 60_000 };

const NO_VIEW = { state: {}, size: 0, ready: [], held: [], holders: {} };

/** The consumer for which a holder claims rows. */
export interface Taker {
  /** How many commands it can handle at a time. */
  readonly slots: number;
  /** How many more it can take now. */
  readonly freeSlots: number;
  start(row: ClaimedRow): void;
  /** Is told after each step, whether or not that has succeeded. */
  stepped(): void;
}

interface Options {
  queue: string;
  limits: AllBounds;
  keying: string | undefined;
  /** Whether each call has a row, and so gets a fencing token. */
  drawsTokens: boolean;
  store: Pick<Backlogs, 'stepBacklog'>;
  runtime: ServiceRuntime;
}

/**
 * Is one process's side of a backlog. It claims the rows that choose.ts allows, renews its lease on them, and frees those of
 * dead processes. Between steps it waits for the next time that the last view names, and makes no statement.
 */
export class Holder {
  readonly steps = new Steps((changes) => this.#step(changes));
  /** The rows that this process has in hand. */
  readonly lease: Lease;
  /** The slots that the step in flight may fill. */
  claiming = 0;
  readonly #options: Options;
  readonly #clockSteps: ClockSteps;
  readonly #firstStep = Promise.withResolvers<void>();
  /** From when on this process counts another's lease as ended, on its monotonic clock. */
  readonly #expiredSince = new Map<string, number>();
  #taker: Taker | undefined;
  #hasLeft = false;
  #recent: Share['recent'] = [];
  #last: { view: BacklogView; askedAt: number; answeredAt: number; isSure: boolean } | undefined;
  #id: string | undefined;
  #renewAt = Infinity;
  #cancelTimer: (() => void) | undefined;
  #cancelGathering: (() => void) | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.lease = new Lease(options.runtime.clock);
    this.#clockSteps = new ClockSteps(options.runtime.clock);
  }

  /** Undefined until the first step has succeeded. */
  get state(): WorkerState | undefined {
    return this.#last?.view.state;
  }

  /** Resolves when the first step has ended, with or without a view. */
  get firstStep(): Promise<void> {
    return this.#firstStep.promise;
  }

  /** Whether a poll can be left out. The next one comes while the job is still awake. */
  get hasJustStepped(): boolean {
    return this.#last?.isSure === true && this.#options.runtime.clock.elapsed() - this.#last.askedAt < AFTER_FAILURE_MS;
  }

  get size(): number {
    return this.#last?.view.size ?? 0;
  }

  /** The time by the store's clock, at the earliest. */
  get now(): number {
    const { clock } = this.#options.runtime;
    return this.#last ? this.#last.view.now + clock.elapsed() - this.#last.answeredAt : clock.now();
  }

  /** Whether a row could start if this process had a slot for it. */
  get hasDue(): boolean {
    return (this.#last?.view.ready.length ?? 0) > 0 && this.#choose(1).ids.length > 0;
  }

  /** Changes the worker's state. This process goes by it at once. */
  changeState(state: StateChange): void {
    if (this.#last) this.#last.view = { ...this.#last.view, state: withChange(this.#last.view.state, state) };
    this.steps.change({ state });
  }

  /** Claims rows for a consumer from now on, or for none. */
  claimFor(taker: Taker | undefined): void {
    this.#taker = taker;
    this.#hasLeft = false;
  }

  /** Counts a call that begins now for the limits of each second. */
  noteBegin(id: string, key: string): void {
    const { limits, runtime } = this.#options;
    if (!hasRate(limits) || !this.#last) return;
    const { view, askedAt } = this.#last;
    const claim = this.lease.find(id);
    if (claim) claim.hasBegun = true;
    this.#recent.push([Math.ceil(view.now + runtime.clock.elapsed() - askedAt) + WINDOW_MS, key]);
    // Until the others are told, they count the call as one that is about to begin.
    this.#renewAt = Math.min(this.#renewAt, runtime.clock.elapsed() + WINDOW_MS);
    this.#sleep();
  }

  /** Gives a row up, with what is to become of it. */
  settle(id: string, changes: Omit<Changes, 'add'>): void {
    this.lease.drop(id);
    this.steps.keep(changes);
    this.stepSoon();
  }

  /** Gives a row up as a dead process would. A process that has left makes no statement for it. */
  release(id: string): void {
    this.lease.drop(id);
    if (!this.#hasLeft) this.stepSoon();
  }

  /** Asks for a step, which may wait briefly for further calls to end. */
  stepSoon(): void {
    const wake = () => void this.steps.wake();
    if (!this.#taker || this.lease.size <= this.#taker.slots / 2) wake();
    else this.#cancelGathering ??= this.#options.runtime.clock.after(GATHER_MS, wake);
  }

  /** Makes a last attempt at the changes that wait. What is left expires with the lease. */
  async leave(): Promise<void> {
    await (this.steps.hasChanges ? this.steps.wake() : this.steps.untilIdle());
    this.#hasLeft = true;
    this.#cancelTimer?.();
    this.#cancelGathering?.();
    this.lease.stopWatching();
  }

  get #me(): string {
    return (this.#id ??= this.#options.runtime.random.id());
  }

  async #step(changes: Changes): Promise<void> {
    const { queue, store, runtime } = this.#options;
    const step = this.#plan(changes);
    const asked = { elapsed: runtime.clock.elapsed(), now: runtime.clock.now() };
    const askedAt = asked.elapsed;
    this.claiming = step.claim?.ids.length ?? 0;
    this.#cancelTimer?.();
    this.#cancelGathering = void this.#cancelGathering?.();
    const renewAt = this.#renewAt;
    if (step.holder) this.#renewAt = askedAt + RENEW_AFTER_MS;
    try {
      const view = await store.stepBacklog(queue, step);
      this.#clockSteps.note(view, askedAt);
      this.#last = { view: { ...view, claimed: [] }, askedAt, answeredAt: runtime.clock.elapsed(), isSure: true };
      this.#takeRows(step, view, asked);
    } catch (err) {
      if (this.#last) this.#last.isSure = false;
      this.#renewAt = Math.min(this.#renewAt, renewAt);
      this.#expiredSince.clear();
      runtime.logger.debug({ err, queue }, 'the waiting commands were not read or changed');
      throw err;
    } finally {
      this.claiming = 0;
      this.#firstStep.resolve();
      this.#taker?.stepped();
      this.#sleep();
    }
  }

  /** Notes which rows a step has left to this process, and starts those that it has claimed. */
  #takeRows({ holder, claim = { revision: 0, ids: [] } }: BacklogStep, view: BacklogView, asked: Moment): void {
    if (!holder || this.#hasLeft) return;
    const byChoice = (a: ClaimedRow, b: ClaimedRow) => claim.ids.indexOf(a.id) - claim.ids.indexOf(b.id);
    const claimed = this.#taker ? view.claimed.toSorted(byChoice) : [];
    for (const { id } of claimed) this.lease.take(id, { fencingToken: tokenOf(claim, id) });
    const own = view.held.filter((row) => row.holder === holder.id);
    this.lease.renew(asked, own);
    for (const row of claimed) this.#taker?.start(row);
  }

  #plan(changes: Changes): BacklogStep {
    const { runtime } = this.#options;
    const release = this.#listLost(changes);
    // The view does not show what a failure or a provider's word is about to hold back.
    const mayClaim = release.length === 0 && !(changes.putBack ?? changes.hold ?? changes.state);
    const step = { ...changes, release, ...(mayClaim && this.#toClaim(changes.remove ?? [])) };
    const renews = hasChanges(step) || (this.lease.size > 0 && runtime.clock.elapsed() >= this.#renewAt);
    return {
      ...step,
      want: this.#countWanted(),
      ...(renews && { holder: { id: this.#me, leaseMs: LEASE_MS, share: this.#share() } }),
    };
  }

  /** Keys that have used up their second must not crowd the others out of the view. */
  #countWanted(): number {
    if (!this.#taker) return 0;
    const hasResting = this.#options.limits.each?.perSecond !== undefined;
    return this.#taker.slots + (hasResting ? countRecentKeys(this.#known([])) : 0);
  }

  #toClaim(removed: string[]): Pick<BacklogStep, 'claim'> {
    if (!this.#last?.isSure || !this.#taker) return {};
    const { revision, state } = this.#last.view as { revision: number; state: WorkerState };
    const { ids, isProbe } = this.#choose(this.#taker.freeSlots, removed);
    if (ids.length === 0) return {};
    const change = {
      ...(isProbe && { probing: { ...state.probing, probedAt: this.now } }),
      ...(this.#options.drawsTokens && { lastToken: lastTokenOf(state, this.now, ids.length) }),
    };
    return { claim: { revision, ids, ...(Object.keys(change).length > 0 && { state: change }) } };
  }

  #choose(slots: number, removed: string[] = []): Choice {
    const { limits, keying, runtime } = this.#options;
    const restMs = hasRate(limits) ? this.#clockSteps.ratesHoldFrom - runtime.clock.elapsed() : 0;
    if (restMs > 0) return { ids: [], isProbe: false, againAt: this.now + restMs };
    const known = this.#known(removed);
    // The processes of the release before would give the rows their old keys.
    const standsBack = isRekeying(known.state, known.now) && known.state.keying !== keying;
    return choose(known, limits, standsBack ? 0 : slots);
  }

  /** Returns the last view, with what this process has done since. A call whose row is lost keeps its place here until it returns. */
  #known(removed: string[]): Backlog {
    const { state, size, ready, held, holders } = this.#last?.view ?? NO_VIEW;
    const stillHeld = held.filter(({ id, holder }) => holder !== this.#id || !removed.includes(id));
    const lost = this.lease
      .listLost()
      .filter(({ id }) => !held.some((row) => row.id === id && row.holder === this.#id));
    return {
      now: this.now,
      state,
      size,
      ready: lost.length > 0 ? ready.filter(({ id }) => !this.lease.find(id)) : ready,
      held: [...stillHeld, ...lost],
      holders: { ...holders, ...(this.#id && { [this.#id]: { until: Infinity, share: this.#share() } }) },
    };
  }

  #share(): Share | undefined {
    if (!hasRate(this.#options.limits)) return undefined;
    const { now } = this;
    this.#recent = this.#recent.filter(([until]) => until > now);
    return { begun: this.lease.listBegun(), recent: this.#recent };
  }

  /** Lists the rows of dead processes, and those that this one was given in an answer that never came. */
  #listLost({ remove = [], putBack = [] }: Changes): NonNullable<BacklogStep['release']> {
    if (!this.#last?.isSure) return [];
    const settling = new Set([...remove, ...putBack.map(({ id }) => id)]);
    const { view, askedAt } = this.#last;
    return view.held
      .filter(({ id, holder }) =>
        holder === this.#id
          ? !this.lease.find(id) && !settling.has(id)
          : askedAt - (this.#expiredSince.get(holder) ?? Infinity) >= GRACE_MS,
      )
      .map(({ id, holder }) => ({ id, holder }));
  }

  /** Sets the timer for the next step. */
  #sleep(): void {
    this.#cancelTimer?.();
    const waitMs = this.#last?.isSure ? this.#findWait(this.#last.view) : AFTER_FAILURE_MS;
    if (waitMs <= 0) return this.stepSoon();
    const isNeeded = this.#taker !== undefined || (this.lease.size > 0 && !this.#hasLeft);
    if (waitMs < Infinity && isNeeded)
      this.#cancelTimer = this.#options.runtime.clock.after(waitMs, () => void this.steps.wake());
  }

  #findWait(view: BacklogView): number {
    const renewMs = this.lease.size > 0 ? this.#renewAt - this.#options.runtime.clock.elapsed() : Infinity;
    const leaseMs = this.#watchLeases(view);
    if (!this.steps.hasChanges && this.#listLost({}).length > 0) return 0;
    const slots = this.#taker?.freeSlots ?? 0;
    const { ids, againAt } = this.#choose(slots);
    if (ids.length > 0) return 0;
    const againMs = slots > 0 ? againAt - this.now : Infinity;
    return Math.max(Math.min(renewMs, leaseMs, untilNextLook(view, this.now), againMs), LOOK_AFTER_MS.alone);
  }

  /** Notes which of the other holders' leases have ended. @returns the time until one ends, or has had its grace */
  #watchLeases({ held, holders, now }: BacklogView): number {
    const [at, others] = [this.#options.runtime.clock.elapsed(), new Set(held.map(({ holder }) => holder))];
    others.delete(this.#id ?? '');
    const untilOf = (holder: string) => holders[holder]?.until ?? 0;
    for (const holder of this.#expiredSince.keys())
      if (!others.has(holder) || untilOf(holder) > now) this.#expiredSince.delete(holder);
    const waits = [...others].map((holder) => {
      if (untilOf(holder) > now) return untilOf(holder) - this.now;
      const since = this.#expiredSince.getOrInsert(holder, Math.max(at, this.#clockSteps.leasesHoldFrom));
      return since + GRACE_MS - at;
    });
    return Math.min(...waits);
  }
}

function untilNextLook({ ready, state, nextAt }: BacklogView, now: number): number {
  const { alone, besideOthers, closed, longest } = LOOK_AFTER_MS;
  const leastMs = ready.length === 0 ? alone : isClosed(state, now) ? closed : besideOthers;
  return nextAt === null ? Infinity : Math.min(Math.max(nextAt - now, leastMs), longest);
}
