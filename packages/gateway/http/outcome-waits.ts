import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { OUTCOME_PENDING, OUTCOME_TOLD, preferredWait, ACCEPTED_AS } from '@tradewind/core/http/prefer-wait.ts';
import { AFTER_HEADER } from '@tradewind/core/http/write-token.ts';
import type { LogReadersOptions } from './log-readers.ts';
import type { Party } from './shares.ts';
import { Waits, type WaitsOptions } from './waits.ts';

/** A repetition has this long for its answer, even if the wait ends sooner. */
const MIN_TIMEOUT_MS = 1_000;

type Options = Omit<LogReadersOptions, 'http'> & WaitsOptions;

/** A request as the client has sent it, and as the service got it. */
interface Asked {
  raw: RawRequest;
  request: HttpRequest;
  caller: Caller;
  party: Party;
}

/**
 * Holds back the answer to a request with `Prefer: wait`, and repeats the request under its idempotency key when the saga
 * may have an outcome. A request that gets no slot among the waiting ones gets its first answer at once.
 */
export class OutcomeWaits {
  readonly #options: Options;
  readonly #waits: Waits;

  constructor(options: Options) {
    this.#options = options;
    this.#waits = new Waits(OUTCOME_PENDING, options);
  }

  /** @param accepted the service's first answer. It is returned if no other tells the outcome in time. */
  async wait({ raw, request, caller, party }: Asked, accepted: HttpResponse): Promise<HttpResponse> {
    const { ask, clock, timeoutMs } = this.#options;
    const [channel, withinMs] = [accepted.headers[OUTCOME_PENDING] ?? '', 1_000 * preferredWait(raw.headers)];
    const end = clock.now() + withinMs;
    const repeat = async () => {
      const deadline = clock.now() + Math.min(Math.max(end - clock.now(), MIN_TIMEOUT_MS), timeoutMs);
      // The saga has started, so a repetition may be shed first, and its failure is not the request's.
      const repetition = { ...request, priority: 0, acceptsRest: false, deadline, again: accepted.again };
      const again = await ask({ ...repetition, ...this.#shortcutTo(channel, request, accepted) }, caller).catch(
        () => undefined,
      );
      return again && (hasOutcome(again) || isOutcomePending(again)) ? again : undefined;
    };
    const last = await this.#waits.until({ party, channel, withinMs, signal: raw.signal, repeat });
    const answer = last && hasOutcome(last) ? last : accepted;
    // Only the first answer tells whether the client itself has repeated its request.
    const isOwn = (name: string) =>
      name !== OUTCOME_PENDING && (name !== 'idempotent-replay' || name in accepted.headers);
    return { ...answer, headers: Object.fromEntries(Object.entries(answer.headers).filter(([name]) => isOwn(name))) };
  }

  /** Lets a service in another process answer a repetition from the memory of the replica that has decided the saga. */
  #shortcutTo(
    channel: string,
    { headers }: HttpRequest,
    { again, body, headers: answered }: HttpResponse,
  ): Partial<HttpRequest> {
    if (again) return {};
    const replica = this.#options.wakeup?.originOf?.(channel);
    // A route of the user's own shape finds its first answer by the key, and its body may not fit into a header.
    if (AFTER_HEADER in answered) return { replica };
    return { replica, headers: { ...headers, [ACCEPTED_AS]: encodeURIComponent(body.toString()) } };
  }

  /** Ends every wait now with its first answer, and begins no further one. */
  interruptWaits(): void {
    this.#waits.interrupt();
  }
}

export function isOutcomePending({ headers }: HttpResponse): boolean {
  return headers[OUTCOME_PENDING] !== undefined;
}

function hasOutcome({ headers }: HttpResponse): boolean {
  return headers[OUTCOME_TOLD] !== undefined;
}
