import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { Signal } from '@tradewind/log/group/signal.ts';
import { OUTCOME_PENDING, preferredWait } from '@tradewind/declaration/routes/prefer-wait.ts';
import type { LogReadersOptions } from './log-readers.ts';
import { Shares, type Party } from './shares.ts';
import { Turns } from './turns.ts';

/** A pause is this share of the time waited so far, so an outcome is late by that share at most. */
const PAUSE_SHARE = 0.25;
const MIN_PAUSE_MS = 20;
const MAX_PAUSE_MS = 1_000;
/** Where every outcome is hinted, a pause only makes up for a hint that came before the wait began. */
const MIN_HINTED_PAUSE_MS = 500;

/** The hints of sagas that are decided in the gateway's own process. */
export interface OutcomeHints {
  wakeup: Pick<Wakeup, 'listen'>;
  /** Whether no other process decides sagas. */
  isComplete(): boolean;
}

type Options = Omit<LogReadersOptions, 'http'> & {
  hints?: OutcomeHints | undefined;
  /** The most requests that wait. Further ones get their 202 at once. */
  limit: number;
};

/** A request as the client has sent it, and as the service got it. */
interface Asked {
  raw: RawRequest;
  request: HttpRequest;
  caller: Caller;
  party: Party;
}

/**
 * Holds back the 202 of a request with `Prefer: wait`, and repeats the request under its idempotency key until the saga
 * has an outcome. At a service the wait would use up a slot, make the replica look slow, and end with that replica.
 */
export class OutcomeWaits {
  readonly #options: Options;
  readonly #waiting = new Set<Signal>();
  readonly #shares: Shares;
  readonly #turns: Turns;
  #isStopping = false;

  constructor(options: Options) {
    this.#options = options;
    this.#turns = new Turns(options.clock);
    this.#shares = new Shares(options.limit);
  }

  /** @param accepted the service's first answer. It is returned if no other tells the outcome in time. */
  async wait(asked: Asked, accepted: HttpResponse): Promise<HttpResponse> {
    const leave = this.#isStopping ? undefined : this.#shares.enter(asked.party);
    const decided = leave && (await this.#poll(asked, accepted.headers[OUTCOME_PENDING] ?? '').finally(leave));
    const answer = decided ?? accepted;
    // Only the first answer tells whether the client itself has repeated its request.
    const isOwn = (name: string) =>
      name !== OUTCOME_PENDING && (name !== 'idempotent-replay' || name in accepted.headers);
    return { ...answer, headers: Object.fromEntries(Object.entries(answer.headers).filter(([name]) => isOwn(name))) };
  }

  /** Ends every wait now with its 202, and begins no further one. */
  interruptWaits(): void {
    this.#isStopping = true;
    for (const waiting of this.#waiting) waiting.raise();
  }

  async #poll({ raw: { headers, signal: gone }, request, caller, party }: Asked, channel: string) {
    const { ask, clock, timeoutMs, hints } = this.#options;
    const due = new Signal(clock);
    gone?.addEventListener('abort', () => due.raise(), { once: true });
    const unlisten = hints?.wakeup.listen(channel, () => due.raise());
    const [begun, waitMs] = [clock.elapsed(), 1_000 * preferredWait(headers)];
    const waited = () => clock.elapsed() - begun;
    const isOver = () => this.#isStopping || gone?.aborted === true;
    const repeat = () => {
      const deadline = clock.now() + Math.min(Math.max(waitMs - waited(), MAX_PAUSE_MS), timeoutMs);
      // The saga has started, so a repetition may be shed first, and its failure is not the request's.
      return ask({ ...request, priority: 0, acceptsRest: false, deadline }, caller);
    };
    // The wait for a turn is short, so that neither a hint nor the end of the wait is missed.
    const repeatInTurn = async (needsNone: boolean) => {
      if (needsNone) return repeat();
      const deadline = clock.now() + Math.min(MAX_PAUSE_MS, waitMs - waited());
      const turn = await this.#turns.take(party, { deadline, signal: gone });
      return turn?.(repeat, ({ status }) => status === 200);
    };
    this.#waiting.add(due);
    try {
      for (let isLast = false; !isLast && !isOver();) {
        const isHinted = await due.wait(Math.min(this.#pauseAfter(waited()), Math.max(waitMs - waited(), 0)));
        if (isOver()) break;
        isLast = waited() >= waitMs;
        // A hint needs no turn, and neither does the last request, so an outcome that has come in time is always told.
        const answer = await repeatInTurn(isHinted || isLast).catch(() => undefined);
        if (answer?.status === 200) return answer;
      }
      return undefined;
    } finally {
      unlisten?.();
      this.#waiting.delete(due);
    }
  }

  #pauseAfter(waitedMs: number): number {
    const leastMs = this.#options.hints?.isComplete() ? MIN_HINTED_PAUSE_MS : MIN_PAUSE_MS;
    return Math.min(Math.max(PAUSE_SHARE * waitedMs, leastMs), MAX_PAUSE_MS);
  }
}

export function isOutcomePending({ status, headers }: HttpResponse): boolean {
  return status === 202 && headers[OUTCOME_PENDING] !== undefined;
}
