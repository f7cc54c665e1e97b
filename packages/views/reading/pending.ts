import type { RouteResponse } from '@tradewind/chassis/http/route.ts';
import { READ_PENDING, READ_WAITED } from '@tradewind/declaration/routes/pending-read.ts';

/** A read stops waiting this long before its deadline, so that the response still reaches the caller. */
const DEADLINE_MARGIN_MS = 50;
/** Most writes arrive within this time, so a read waits this long here, also if the gateway offers to wait. */
const BRIEF_WAIT_MS = 100;

/** @returns `until` when a read waits at its service, and the `end` of its patience, in epoch milliseconds. */
export function planWait(
  { deadline = Infinity, waitedMs }: Record<'deadline' | 'waitedMs', number | undefined>,
  patienceMs: number,
  now: number,
): { until: number; end: number } {
  const end = Math.min(now + patienceMs - (waitedMs ?? 0), deadline - DEADLINE_MARGIN_MS);
  if (waitedMs === undefined) return { until: end, end };
  return { until: Math.min(end, now + (waitedMs === 0 ? BRIEF_WAIT_MS : 0)), end };
}

/** A write has not reached the view yet, and the gateway is to go on waiting for it. */
export class ReadPending extends Error {
  readonly leftMs: number;

  constructor(leftMs: number) {
    super('the gateway is to send this read again');
    this.leftMs = leftMs;
  }
}

/** Returns how long the gateway has waited for a read; undefined if it does not offer to wait. */
export function waitedMsOf(headers: Record<string, string>): number | undefined {
  const given = headers[READ_WAITED];
  return given !== undefined && /^\d+$/.test(given) ? Number(given) : undefined;
}

export function answerPending(error: unknown): RouteResponse {
  if (!(error instanceof ReadPending)) throw error;
  return { status: 202, headers: { [READ_PENDING]: String(Math.max(Math.ceil(error.leftMs), 0)) } };
}
