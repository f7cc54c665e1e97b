import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import { splitTarget } from '@tradewind/chassis/http/router.ts';
import { LogThrottle } from '@tradewind/chassis/log-throttle.ts';
import { withoutTexts } from '@tradewind/chassis/private-texts.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Verification, VerifyContext, ChallengeAnswer } from '../verification.ts';

/** A refused request is logged at most this often, since anybody can send one. */
const LOG_INTERVAL_MS = 10_000;

/** A request to a webhook, or a delivery that has come without HTTP. */
export type Received = Pick<RouteRequest, 'headers' | 'traceparent'> & { raw?: { body: Buffer; path?: string } };

/** Tells a provider's deliveries from its challenges, and from the requests of others. */
export class Verifier<Header extends string, Delivery> {
  readonly #context: PartContext;
  readonly #name: string;
  readonly #definition: Verification<Header, Delivery>;
  readonly #refusals: LogThrottle;

  constructor(context: PartContext, name: string, definition: Verification<Header, Delivery>) {
    this.#context = context;
    this.#name = name;
    this.#definition = definition;
    this.#refusals = new LogThrottle(context.runtime.clock, LOG_INTERVAL_MS);
  }

  /**
   * Returns the delivery of a `POST`, or the answer if it is a challenge.
   * @throws Problem `webhook-unverified`
   */
  async read(request: Received): Promise<{ delivery: Delivery } | { answer: RouteResponse }> {
    const body = request.raw?.body ?? Buffer.alloc(0);
    // A request with a body is never answered for its query, so that no delivery gets 200 without an effect.
    const unsigned = body.length === 0 ? await this.#answerQuery(request) : undefined;
    if (unsigned) return { answer: unsigned };
    const delivery = await this.#verify(body, request.headers);
    // With `true` for a delivery, `handle` would ignore every request, and the provider would not retry.
    if (typeof delivery !== 'object')
      throw new TypeError(`the function verify of the webhook ${this.#name} must return the delivery as an object`);
    const answer = this.#toResponse(await this.#definition.challenge?.inDelivery?.(delivery, this.#verifyContext()));
    return answer ? { answer } : { delivery };
  }

  /**
   * Answers a `GET`, which can only be a challenge.
   * @throws Problem `webhook-unverified`
   */
  async answerChallenge(request: RouteRequest): Promise<RouteResponse> {
    return (
      (await this.#answerQuery(request)) ?? this.#refuse(new Error('challenge.inQuery has returned no answer'), [])
    );
  }

  async #answerQuery({ raw }: Received): Promise<RouteResponse | undefined> {
    const { challenge } = this.#definition;
    const query = Object.fromEntries(new URLSearchParams(splitTarget(raw?.path ?? '').query));
    if (!challenge?.inQuery || Object.keys(query).length === 0) return undefined;
    let answer: ChallengeAnswer;
    try {
      answer = await challenge.inQuery(query, this.#verifyContext());
    } catch (error) {
      return this.#refuse(error, Object.values(query));
    }
    return this.#toResponse(answer);
  }

  async #verify(body: Buffer, given: Record<string, string>): Promise<Delivery> {
    const named = this.#definition.headers.map((header) => [header, given[header.toLowerCase()]] as const);
    const headers = Object.fromEntries(named) as Record<Header, string>;
    try {
      const missing = named.find(([, value]) => value === undefined);
      if (missing) throw new Error(`the header ${missing[0]} is missing`);
      const delivery = await this.#definition.verify({ body, headers, allHeaders: given }, this.#verifyContext());
      if (!delivery) throw new Error('verify has returned no delivery');
      return delivery;
    } catch (error) {
      return this.#refuse(error, [Object.values(headers), body.toString()]);
    }
  }

  /** A text is sent as `text/plain`, so no browser runs what a stranger has put into a challenge. */
  #toResponse(answer: ChallengeAnswer): RouteResponse | undefined {
    if (answer === undefined || answer === null || answer === false) return undefined;
    if (typeof answer === 'string' || typeof answer === 'object') return { status: 200, body: answer };
    throw new TypeError(`the challenge of the webhook ${this.#name} must be answered with a text or an object`);
  }

  #verifyContext(): VerifyContext {
    const { use, runtime } = this.#context;
    return { use, runtime, now: runtime.clock.now() };
  }

  /** @param sent the texts of the request, which the log must not quote. */
  #refuse(error: unknown, sent: unknown[]): never {
    if (error instanceof Problem || (error instanceof CodedError && error.canRetry)) throw error;
    if (this.#refusals.count()) {
      const fields = { code: 'webhook-unverified', webhook: this.#name, err: withoutTexts(error, sent) };
      this.#context.runtime.logger.warn(fields, `the webhook ${this.#name} has refused a request`);
    }
    throw new Problem('webhook-unverified', "The request failed verification; the service's log says why.");
  }
}
