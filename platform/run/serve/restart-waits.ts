import type { Handler, RawRequest } from '@tradewind/chassis/http/raw.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { Supervisor } from './supervisor.ts';
import type { Watch } from './watch.ts';

const POLL_EVERY_MS = 100;

interface Options {
  supervisor: Supervisor;
  watch: Watch;
  /** Whether a request may wait, and be sent again. */
  mayWait(request: RawRequest): boolean;
  withinMs: number;
  /** The most requests that wait. */
  limit: number;
}

/**
 * Holds the requests that the gateway's own wait for a database cannot. After a failover, the gateway starts anew with the
 * services. It also needs the database for the keys of the command line's tokens.
 */
export function withRestartWaits(handler: Handler, { supervisor, watch, mayWait, withinMs, limit }: Options): Handler {
  if (withinMs === 0) return handler;
  let waiting = 0;
  const isAway = () => supervisor.hold === 'starting' && (!supervisor.services || !watch.isAnswered);
  const untilBack = async (end: number, signal: AbortSignal | undefined) => {
    const goesOn = () => clock.elapsed() < end && !signal?.aborted;
    waiting += 1;
    while (goesOn() && isAway()) await clock.sleep(POLL_EVERY_MS);
    waiting -= 1;
    return goesOn();
  };
  return async (request) => {
    for (const end = clock.elapsed() + withinMs; ;) {
      const asked = supervisor.services;
      const answer = await handler(request);
      const isInterrupted =
        (answer.status === 503 || answer.status === 504) && (isAway() || asked !== supervisor.services);
      if (!isInterrupted || waiting >= limit || !mayWait(request) || !(await untilBack(end, request.signal)))
        return answer;
    }
  };
}
