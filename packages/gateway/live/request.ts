import { splitTarget } from '@tradewind/chassis/http/router.ts';
import { decodeWrite } from '@tradewind/core/http/write-token.ts';

export const EVENT_STREAM = 'text/event-stream';

/** Whether a request prefers an event stream to JSON. Generated clients list both, and get JSON. */
export function prefersEventStream({ accept }: Record<string, string>): boolean {
  if (accept === undefined || !/event-stream/i.test(accept)) return false;
  return weightIn(accept, EVENT_STREAM) > weightIn(accept, 'application/json');
}

function weightIn(accept: string, wanted: string): number {
  for (const range of accept.toLowerCase().split(',')) {
    const [type, ...parameters] = range.split(';').map((each) => each.trim());
    if (type === wanted) return Number(parameters.find((each) => each.startsWith('q='))?.slice(2) ?? 1);
  }
  return 0;
}

/**
 * Removes the tokens of writes from a target. The first read of a stream has waited for those writes, so later ones need not.
 * A route may have a parameter `after` of its own, whose value stays.
 */
export function withoutAfter(target: string): string {
  const { path, query } = splitTarget(target);
  const kept = query.split('&').filter((parameter) => parameter !== '' && !namesOnlyWrites(parameter));
  return kept.length > 0 ? `${path}?${kept.join('&')}` : path;
}

function namesOnlyWrites(parameter: string): boolean {
  if (!parameter.startsWith('after=')) return false;
  return parameter.slice('after='.length).split(/,|%2C/i).every(decodeWrite);
}

/** Returns when the verified token of a request expires, in epoch milliseconds; Infinity if it is no JWT. */
export function expiryOf({ authorization = '' }: Record<string, string>): number {
  const [, payload] = authorization.split('.');
  if (payload === undefined) return Infinity;
  try {
    const { exp } = JSON.parse(Buffer.from(payload, 'base64url').toString()) as { exp?: unknown };
    return typeof exp === 'number' ? 1_000 * exp : Infinity;
  } catch {
    return Infinity;
  }
}
