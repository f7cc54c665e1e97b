import type { RouteResponse } from '@tradewind/chassis/http/route.ts';
import { READ_MAX_WAIT, READ_PENDING, READ_WAIT, READ_WAITS, type ReadWait } from '../../http/pending-read.ts';

/** A read stops waiting this long before its deadline, so that the response still reaches the caller. */
const DEADLINE_MARGIN_MS = 50;
/** Most writes arrive within this time, so a read waits this long here, also if the gateway offers to wait. */
const BRIEF_WAIT_MS = 100;

/** @returns `until` when a read waits at its service, and the `end` of its patience, in epoch milliseconds. */
export function planWait(
  { deadline = Infinity, wait }: { deadline: number | undefined; wait: ReadWait | undefined },
  maxWaitMs: number,
  now: number,
): { until: number; end: number } {
  const end = wait === 'over' ? now : Math.min(now + maxWaitMs, deadline - DEADLINE_MARGIN_MS);
  if (wait === undefined) return { until: end, end };
  return { until: Math.min(end, now + (wait === 'briefly' ? BRIEF_WAIT_MS : 0)), end };
}

/** A write has not reached the view yet, and the gateway is to go on waiting for it. */
export class ReadPending extends Error {
  readonly channel: string;
  readonly leftMs: number;

  constructor(channel: string, leftMs: number) {
    super('the gateway is to send this read again');
    this.channel = channel;
    this.leftMs = leftMs;
  }
}

/** Returns what the gateway says of a read's wait; undefined if it does not offer to wait. */
export function readWaitOf(headers: Record<string, string>): ReadWait | undefined {
  return READ_WAITS.find((each) => each === headers[READ_WAIT]);
}

export function answerPending(error: unknown): RouteResponse {
  if (!(error instanceof ReadPending)) throw error;
  const timeout = String(Math.max(Math.ceil(error.leftMs), 0));
  return { status: 202, headers: { [READ_PENDING]: error.channel, [READ_MAX_WAIT]: timeout } };
}
