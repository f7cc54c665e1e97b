import type { Receipt } from './receipt.ts';

// While a service is away, its queue collects a copy of each command every few minutes. One answer serves them all.

/** A stamp this far in the future comes from a wrong clock, and must not silence the later copies. */
const MOST_SKEW_MS = 60_000;

/** Whether a repeated message was sent before its answer was last given again, so that its sender gets that answer. */
export function isAnsweredSince({ answeredAgain }: Receipt, { id, time }: { id: string; time: string }, now: number) {
  const at = answeredAgain?.[id];
  return at !== undefined && Date.parse(time) < at && at - now < MOST_SKEW_MS;
}

/** Returns the receipt of a command, or of the command that a compensation undoes, whose answer is given again now. */
export function recordRepeat(receipt: Receipt, id: string, now: number): Receipt {
  return { ...receipt, answeredAgain: { ...receipt.answeredAgain, [id]: now } };
}
