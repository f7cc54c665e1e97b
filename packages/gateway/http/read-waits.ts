import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { splitTarget } from '@tradewind/chassis/http/router.ts';
import { READ_PENDING, READ_WAITED } from '@tradewind/declaration/routes/pending-read.ts';
import { Shares, type Party } from './shares.ts';
import type { Turns } from './turns.ts';

/** A pause is this share of the time waited so far, so an answer is late by that share at most. */
const PAUSE_SHARE = 0.25;
const MIN_PAUSE_MS = 25;
/** The last request is sent this long before the deadline, so that its answer still reaches the caller. */
const DEADLINE_MARGIN_MS = 250;

type Send = (request: HttpRequest) => Promise<HttpResponse>;

/** Whether a request may wait for a write to reach a view. */
function mayAwaitWrite({ method, path }: HttpRequest): boolean {
  return (
    (method === 'GET' || method === 'HEAD') &&
    path.includes('?') &&
    new URLSearchParams(splitTarget(path).query).has('after')
  );
}

/**
 * Repeats a read with `after` until its view has the write. At a service the wait would use up a slot, and a place of
 * the gateway all the while.
 */
export class ReadWaits {
  readonly #clock: Clock;
  readonly #turns: Turns;
  readonly #waiting: Shares;

  constructor({ clock, turns, limit }: { clock: Clock; turns: Turns; limit: number }) {
    this.#clock = clock;
    this.#turns = turns;
    this.#waiting = new Shares(limit);
  }

  /**
   * Sends a request, and waits for the writes that its `after` names, if it has one.
   * @throws Problem `overloaded`, or as `Turns.run`
   */
  read(party: Party, request: HttpRequest, send: Send): Promise<HttpResponse> {
    return mayAwaitWrite(request) ? this.#await(party, request, send) : send(request);
  }

  async #await(party: Party, request: HttpRequest, send: Send): Promise<HttpResponse> {
    const begun = this.#clock.elapsed();
    const sendAt = (waitedMs: number) =>
      send({ ...request, headers: { ...request.headers, [READ_WAITED]: String(waitedMs) } });
    // While a party's earlier reads use up its turns, a new one takes its place in the line too.
    let answer = this.#turns.isFree(party) ? await sendAt(0) : undefined;
    if (answer && !isPending(answer)) return answer;
    const leave = this.#waiting.enter(party);
    if (!leave) throw new Problem('overloaded', `The gateway lets ${this.#waiting.limit} reads wait at a time.`);
    const waited = () => Math.max(Math.ceil(this.#clock.elapsed() - begun), 1);
    // A request that is sent too late would time out, and count against its replica.
    const call = { deadline: request.deadline - DEADLINE_MARGIN_MS, signal: request.signal };
    try {
      do {
        if (answer) await this.#clock.sleep(this.#pauseAfter(answer, waited(), request), request.signal);
        const isLast = () => this.#timeLeft(request) <= 0;
        const again = () => sendAt(isLast() ? Number.MAX_SAFE_INTEGER : waited());
        answer = await this.#turns.run(party, call, again, ({ status }) => status !== 202 && status < 500);
      } while (isPending(answer));
      return answer;
    } finally {
      leave();
    }
  }

  #pauseAfter({ headers }: HttpResponse, waitedMs: number, request: HttpRequest): number {
    const pauseMs = Math.max(PAUSE_SHARE * waitedMs, MIN_PAUSE_MS);
    return Math.max(Math.min(pauseMs, Number(headers[READ_PENDING]) || 0, this.#timeLeft(request)), 0);
  }

  #timeLeft({ deadline }: HttpRequest): number {
    return deadline - DEADLINE_MARGIN_MS - this.#clock.now();
  }
}

function isPending({ status, headers }: HttpResponse): boolean {
  return status === 202 && headers[READ_PENDING] !== undefined;
}
