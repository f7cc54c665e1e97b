import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { Shares, type Party } from './shares.ts';

/** How many requests beyond the limit may wait for the verdict on their token or rate. Event streams may all open at once. */
const MAX_UNKNOWN = 10_000;

/** Counts the requests in flight, and bounds them. */
export class RequestsInFlight {
  readonly #shares: Shares;
  #unknown = 0;

  constructor(limit: number) {
    this.#shares = new Shares(limit);
  }

  get load(): { inFlight: number; limit: number } {
    return { inFlight: this.#shares.taken, limit: this.#shares.limit };
  }

  /**
   * Runs the step that finds a request's caller.
   * @throws Problem `service-unavailable`, or as `admit`
   */
  async identify<Found>(admit: () => Promise<Found>): Promise<Found> {
    if (this.#unknown >= this.#shares.limit + MAX_UNKNOWN) throw tooMany();
    this.#unknown += 1;
    try {
      return await admit();
    } finally {
      this.#unknown -= 1;
    }
  }

  /**
   * Sends a request, which holds a slot until all of its answer has been passed on. A WebSocket holds it for its handshake.
   * @throws Problem `service-unavailable`, or as `send`
   */
  async send(party: Party, request: HttpRequest, send: (request: HttpRequest) => Promise<HttpResponse>) {
    const isWithinShare = this.#shares.standingOf(party) > 0;
    const leave = this.#shares.enter(party, request.priority);
    if (!leave) throw tooMany();
    const ask = () => send(isWithinShare ? { ...request, isWithinShare } : request);
    return request.opensWebSocket ? ask().finally(leave) : releaseAfter(ask, leave);
  }
}

/** Gets an answer, and calls `release` once all of it has been passed on, or it has failed. */
export async function releaseAfter(ask: () => Promise<HttpResponse>, release: () => void): Promise<HttpResponse> {
  let answer: HttpResponse | undefined;
  try {
    return (answer = await ask());
  } finally {
    if (answer?.rest && !answer.rest.closed) answer.rest.once('close', release);
    else release();
  }
}

function tooMany(): Problem {
  return new Problem('service-unavailable', 'The gateway handles too many requests at the moment.');
}
