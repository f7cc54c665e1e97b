import { httpErrors, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { splitTarget } from '@tradewind/chassis/http/router.ts';
import { READ_MAX_WAIT, READ_PENDING, READ_WAIT, type ReadWait } from '@tradewind/core/http/pending-read.ts';
import type { Party } from './shares.ts';
import { Waits, type WaitsOptions } from './waits.ts';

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

/** Holds a read with `after`, and repeats it when its view may have the write. */
export class ReadWaits {
  readonly #options: WaitsOptions;
  readonly #waits: Waits;

  constructor(options: WaitsOptions) {
    this.#options = options;
    this.#waits = new Waits(READ_PENDING, options);
  }

  /**
   * Sends a request, and waits for the writes that its `after` names, if it has one.
   * @throws Problem `overloaded`, or as `send`
   */
  read(party: Party, request: HttpRequest, send: Send): Promise<HttpResponse> {
    return mayAwaitWrite(request) ? this.#await(party, request, send) : send(request);
  }

  async #await(party: Party, request: HttpRequest, send: Send): Promise<HttpResponse> {
    const [{ clock, limit, wakeup }, { signal }] = [this.#options, request];
    const sendWith = (wait: ReadWait) => send({ ...request, headers: { ...request.headers, [READ_WAIT]: wait } });
    // A read that could not wait here does not wait at its service either. Nor does one that would have to poll there.
    const first = await sendWith(
      this.#waits.admits(party) && !wakeup?.isSpread?.(request.service) ? 'briefly' : 'at-gateway',
    );
    const channel = this.#waits.channelOf(first);
    if (channel === undefined) return first;
    const leftMs = request.deadline - clock.now();
    const withinMs = Math.min(Number(first.headers[READ_MAX_WAIT]), leftMs - Math.min(DEADLINE_MARGIN_MS, leftMs / 4));
    const repeat = (isLast: boolean) => sendWith(isLast ? 'over' : 'at-gateway');
    const answer = await this.#waits.until({ party, channel, withinMs, signal, repeat });
    if (answer) return answer;
    if (signal?.aborted) throw httpErrors.error('http-aborted');
    throw new Problem('overloaded', `The gateway lets ${limit} reads wait at a time.`);
  }
}
