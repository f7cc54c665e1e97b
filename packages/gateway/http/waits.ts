import type { Clock } from '@tradewind/chassis/clock.ts';
import { Expectation } from '@tradewind/chassis/hints/expectation.ts';
import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { pollInterval } from './poll-interval.ts';
import type { ReplicaHints } from './replica-hints.ts';
import { Shares, type Party } from './shares.ts';
import { Turns } from './turns.ts';

/** Without hints, a pause is a share of the time waited so far, so an answer is late by that share at most. */
const POLL = { share: 0.25, minMs: 20, maxMs: 1_000 };
/**
 * This many hints of a channel let a request skip its turn. Further ones do not, or a caller could repeat all of their
 * waiting requests with each write.
 */
const HINTS_WITHOUT_TURN = 2;

export interface WaitsOptions {
  clock: Clock;
  /** The hints of the services. */
  wakeup?: (Wakeup & Partial<Pick<ReplicaHints, 'originOf' | 'isSpread'>>) | undefined;
  /** The most requests that wait. */
  limit: number;
}

/** A request that its service has answered with "not yet". */
export interface Wait {
  party: Party;
  /** The channel on which the awaited commit is hinted. */
  channel: string;
  withinMs: number;
  /** Aborts when the client has gone. */
  signal: AbortSignal | undefined;
  /** Repeats the request. @returns undefined after a failure that does not end the wait */
  repeat(isLast: boolean): Promise<HttpResponse | undefined>;
}

/**
 * Holds requests that wait for a commit, and repeats each when a hint says that its commit has come. At a service the
 * wait would use up a slot, make the replica look slow, and end with that replica.
 */
export class Waits {
  readonly #options: WaitsOptions;
  readonly #header: string;
  readonly #shares: Shares;
  readonly #turns: Turns;
  readonly #waiting = new Set<Expectation>();
  #isStopping = false;

  /** @param header the header of an answer that means "not yet". Its value is the channel to wait on. */
  constructor(header: string, options: WaitsOptions) {
    this.#options = options;
    this.#header = header;
    this.#shares = new Shares(options.limit);
    this.#turns = new Turns(options.clock);
  }

  /** Returns the channel that an answer says to wait on; undefined if the answer is final. */
  channelOf({ headers }: HttpResponse): string | undefined {
    return headers[this.#header];
  }

  /** Whether a request of the party would get a slot now. */
  admits(party: Party): boolean {
    return this.#shares.admits(party);
  }

  /**
   * Repeats a request until its answer is final, or its time is over.
   * @returns the last answer; undefined if the request gets no slot, or if the wait is interrupted.
   * @throws as `repeat`
   */
  async until(wait: Wait): Promise<HttpResponse | undefined> {
    const leave = this.#shares.enter(wait.party);
    if (!leave) return undefined;
    const expectation = new Expectation(this.#options.wakeup);
    wait.signal?.addEventListener('abort', () => expectation.interrupt(), { once: true });
    this.#waiting.add(expectation);
    try {
      const answer = await this.#repeat(wait, expectation);
      // The last request needs no turn, so that a commit that has come in time is always told.
      return answer ?? (this.#isOver(wait) ? undefined : await wait.repeat(true));
    } finally {
      this.#waiting.delete(expectation);
      expectation.close();
      leave();
    }
  }

  /** Ends every wait now, and begins no further one. */
  interrupt(): void {
    this.#isStopping = true;
    for (const expectation of this.#waiting) expectation.interrupt();
  }

  async #repeat(wait: Wait, expectation: Expectation): Promise<HttpResponse | undefined> {
    const begun = this.#options.clock.elapsed();
    let [hints, hasFailed] = [0, false];
    expectation.listen([wait.channel]);
    while (await this.#pause(wait, expectation, { begun, hasFailed })) {
      const needsNoTurn = expectation.rearm() && (hints += 1) <= HINTS_WITHOUT_TURN;
      const answer = await (needsNoTurn ? wait.repeat(false) : this.#repeatInTurn(wait, expectation, begun));
      hasFailed = answer === undefined;
      if (answer === undefined) continue;
      const channel = this.channelOf(answer);
      if (channel === undefined) return answer;
      if (expectation.listen([channel])) hints = 0;
    }
    return undefined;
  }

  /** Waits for a hint or the next poll. @returns false if the wait is over instead */
  async #pause(wait: Wait, expectation: Expectation, { begun, hasFailed }: { begun: number; hasFailed: boolean }) {
    const [{ clock }, { signal }] = [this.#options, expectation];
    const waitedMs = clock.elapsed() - begun;
    const leftMs = wait.withinMs - waitedMs;
    if (!(leftMs > 0) || this.#isOver(wait)) return false;
    const pollMs = pollInterval(waitedMs, POLL);
    // A repetition that has failed may have used up the only hint.
    const pauseMs = hasFailed ? pollMs : expectation.pauseMs(pollMs);
    await clock.sleep(Math.min(pauseMs, leftMs), signal);
    return !this.#isOver(wait) && (signal.aborted || pauseMs < leftMs);
  }

  /** @returns undefined also if a hint or the end of the wait comes before the turn */
  async #repeatInTurn(wait: Wait, { signal }: Expectation, begun: number): Promise<HttpResponse | undefined> {
    const { clock } = this.#options;
    const deadline = clock.now() + begun + wait.withinMs - clock.elapsed();
    const turn = await this.#turns.take(wait.party, { deadline, signal });
    return turn?.(
      () => wait.repeat(false),
      (answer) => answer !== undefined && answer.status < 500 && this.channelOf(answer) === undefined,
    );
  }

  #isOver({ signal }: Wait): boolean {
    return this.#isStopping || signal?.aborted === true;
  }
}
