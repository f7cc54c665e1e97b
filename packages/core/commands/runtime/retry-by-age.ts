import type { Random } from '@tradewind/chassis/random.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { outcomeOfError, OutcomeError } from '@tradewind/tasks/command-handler.ts';
import { DEFAULT_RETRY } from '@tradewind/tasks/port.ts';
import type { Turn } from './backlog/turn.ts';
import { isSentOnce } from './senders.ts';

/** A command that nothing sends again is tried for this long. */
const TRIED_FOR_MS = 86_400_000;

const POLL = { leastMs: 500, usualMs: 15_000, longestMs: 300_000 };

/** A command that holds others back is never given up, or its stream would lose one command a day for as long as the failure lasts. */
export function isWorthTrying(commandId: string, failingMs: number, holdsOthers = false): boolean {
  return holdsOthers || !isSentOnce(commandId) || failingMs < TRIED_FOR_MS;
}

/** Returns the wait for something whose end is not known. It grows with the command's age, so a long backlog is seldom asked. */
export function pollByAge(ageMs: number, random: Random): number {
  const { leastMs, usualMs, longestMs } = POLL;
  return waitByAge(ageMs / 2, leastMs, random, Math.min(Math.max(ageMs / 10 || 0, usualMs), longestMs));
}

function waitByAge(ageMs: number, leastMs: number, random: Random, mostMs = DEFAULT_RETRY.maxDelayMs): number {
  const longestMs = Math.min(Math.max(ageMs || 0, leastMs), mostMs);
  return Math.ceil(longestMs * (0.5 + random.next() / 2));
}

/**
 * Handles a command that has no backoff in a receipt. A failure uses up none of the attempts that its queue counts, and the wait
 * grows with the command's age. Once a command that nothing sends again is a day old, its queue counts the attempts.
 */
export function retryByAge<Result>(
  { clock, random }: ServiceRuntime,
  { id, time }: Pick<Envelope, 'id' | 'time'>,
  handle: () => Promise<Result>,
  turn?: Pick<Turn, 'holdsOthers'>,
): Promise<Result> {
  return handle().catch((cause: unknown) => {
    const [outcome, ageMs] = [outcomeOfError(cause), clock.now() - Date.parse(time)];
    if (outcome.type !== 'retry' || outcome.postponed || !isWorthTrying(id, ageMs, turn?.holdsOthers)) throw cause;
    const { delayMs = waitByAge(ageMs, DEFAULT_RETRY.delayMs, random) } = outcome;
    const options = cause instanceof OutcomeError ? 'cause' in cause && { cause: cause.cause } : { cause };
    throw new OutcomeError({ ...outcome, delayMs, uncounted: true }, options || undefined);
  });
}
