import type { RouteResponse } from '@tradewind/chassis/http/route.ts';
import { READ_PENDING, READ_WAITED } from '@tradewind/declaration/routes/pending-read.ts';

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
