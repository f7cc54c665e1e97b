import { keyedChannel } from '@tradewind/chassis/hints/channels.ts';

/** The longest wait for an outcome, in seconds. It is below the 60 s after which many proxies give up. */
export const MAX_WAIT_SECONDS = 30;

/** The header by which a service tells the gateway that the same request will get the outcome later. Its value is the `outcomeChannel`. */
export const OUTCOME_PENDING = 'x-outcome-pending';

/** The header of an answer that has the outcome which its request has waited for. */
export const OUTCOME_TOLD = 'preference-applied';

/** Returns the `Wakeup` channel on which a saga's outcome is hinted. */
export function outcomeChannel(service: string, stream: string): string {
  return keyedChannel(`outcome:${service}`, stream);
}

const QUOTED = /"(?:[^"\\]|\\.)*"/g;
const WAIT = /(?:^|,)\s*wait\s*=\s*"?(\d+)"?\s*(?:[,;]|$)/i;

/** Returns the seconds for which a request's header `Prefer` asks to wait (RFC 7240), up to the limit; 0 if it does not. */
export function preferredWait(headers: Record<string, string>): number {
  return Math.min(readWait(headers) ?? 0, MAX_WAIT_SECONDS);
}

/** Whether a request has `Prefer: wait=0`, and so wants a failure at once rather than an answer after an outage. */
export function declinesToWait(headers: Record<string, string>): boolean {
  return readWait(headers) === 0;
}

function readWait({ prefer }: Record<string, string>): number | undefined {
  const plain = prefer?.replaceAll(QUOTED, (text) => (/^"\d+"$/.test(text) ? text : '""'));
  const seconds = plain && WAIT.exec(plain)?.[1];
  return seconds ? Number(seconds) : undefined;
}

/**
 * The header in which the gateway gives a repetition the body of its first answer, percent-encoded, so that the service need
 * not look that up. No client can send a header of this name.
 */
export const ACCEPTED_AS = 'x-caller-accepted';
