import type { PartContext } from '../parts/part.ts';

/** A webhook's request, as its sender has sent it. */
interface WebhookRequest<Header extends string> {
  body: Buffer;
  /** The headers that the webhook names, spelled as it names them. */
  headers: Record<Header, string>;
  /** These and the usual headers that the request has, such as `content-type`, in lower case. */
  allHeaders: Record<string, string>;
}

/** The functions that answer a provider who tests a webhook's address before it sends deliveries. */
interface Challenge<Delivery> {
  /** Gets the query of a request without a body, by `GET` or `POST`. Nothing has verified that request. */
  inQuery?(
    query: Record<string, string | undefined>,
    context: VerifyContext,
  ): ChallengeAnswer | Promise<ChallengeAnswer>;
  /** Gets each delivery that `verify` has returned, before `handle` does. */
  inDelivery?(delivery: Delivery, context: VerifyContext): ChallengeAnswer | Promise<ChallengeAnswer>;
}

export interface Verification<Header extends string, Delivery> {
  /** The headers that `verify` gets. A request that lacks one of them is refused. */
  headers: readonly Header[];
  /** Checks that the request is the provider's, and returns its content. To refuse it, throw, or return `false`. */
  verify(
    request: WebhookRequest<Header>,
    context: VerifyContext,
  ): Delivery | Unverified | Promise<Delivery | Unverified>;
  challenge?: Challenge<NoInfer<Delivery>>;
}

export interface VerifyContext extends Pick<PartContext, 'use' | 'runtime'> {
  /** The time in epoch milliseconds, for checking the age of a signature. */
  now: number;
}

export type Unverified = false | null | undefined;

/** A text is sent as it is, and an object as JSON. The other values mean that the request is no challenge. */
export type ChallengeAnswer = string | object | Unverified;
