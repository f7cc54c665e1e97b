import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { splitTarget } from '@tradewind/chassis/http/router.ts';
import { READ_PENDING, READ_WAITED } from '@tradewind/declaration/routes/pending-read.ts';
import { Shares, type Party } from './shares.ts';
import { Turns } from './turns.ts';

/** A pause is this share of the time waited so far, so an answer is late by that share at most. */
const PAUSE_SHARE = 0.25;
const MIN_PAUSE_MS = 25;
/** The last request is sent up to this long before the deadline, so that its answer still reaches the caller. */
const DEADLINE_MARGIN_MS = 1_000;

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

  constructor({ clock, limit }: { clock: Clock; limit: number }) {
    this.#clock = clock;
    this.#turns = new Turns(clock);
    this.#waiting = new Shares(limit);
  }

  /**
   * Sends a request, and waits for the writes that its `after` names, if it has one.
   * @throws Problem `overloaded`, or as `send`
   */
  read(party: Party, request: HttpRequest, send: Send): Promise<HttpResponse> {
    return mayAwaitWrite(request) ? this.#await(party, request, send) : send(request);
  }

  async #await(party: Party, request: HttpRequest, send: Send): Promise<HttpResponse> {
    const [clock, { signal }] = [this.#clock, request];
    const begun = clock.elapsed();
    const sendAt = (waitedMs: number) =>
      send({ ...request, headers: { ...request.headers, [READ_WAITED]: String(waitedMs) } });
    // A read that could not wait here does not wait at its service either.
    let answer = await sendAt(this.#waiting.admits(party) ? 0 : 1);
    if (!isPending(answer)) return answer;
    const leave = this.#waiting.enter(party);
    if (!leave) throw new Problem('overloaded', `The gateway lets ${this.#waiting.limit} reads wait at a time.`);
    const waited = () => Math.max(Math.ceil(clock.elapsed() - begun), 1);
    const end = request.deadline - Math.min(DEADLINE_MARGIN_MS, (request.deadline - clock.now()) / 4);
    try {
      while (!signal?.aborted) {
        const pauseMs = Math.max(PAUSE_SHARE * waited(), MIN_PAUSE_MS);
        await clock.sleep(Math.min(pauseMs, Number(answer.headers[READ_PENDING]), end - clock.now()), signal);
        const turn = clock.now() < end && (await this.#turns.take(party, { deadline: end, signal }));
        if (!turn) break;
        answer = await turn(
          () => sendAt(waited()),
          (each) => !isPending(each) && each.status < 500,
        );
        if (!isPending(answer)) return answer;
      }
      // The last request needs no turn, so that a write that has arrived in time is always shown.
      return await sendAt(Number.MAX_SAFE_INTEGER);
    } finally {
      leave();
    }
  }
}

function isPending({ status, headers }: HttpResponse): boolean {
  return status === 202 && headers[READ_PENDING] !== undefined;
}
