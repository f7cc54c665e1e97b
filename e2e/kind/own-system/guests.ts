import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const BOOKINGS_PER_SECOND = 4;

/** Sends one request as an operator. A broken connection is the status 0. */
export type Call = (method: string, path: string, body?: object) => Promise<{ status: number; text: string }>;

export function callerOf(origin: string, token: string): Call {
  return async (method, path, body) => {
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
      'idempotency-key': randomUUID(),
    };
    try {
      const answer = await fetch(`${origin}${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) });
      return { status: answer.status, text: await answer.text() };
    } catch (error) {
      return { status: 0, text: String(error) };
    }
  };
}

export interface LoadResult {
  requests: number;
  /** The status and the body of each request that failed. */
  failures: string[];
  /** The bookings that were accepted. */
  acknowledged: string[];
}

/**
 * Runs `act` while guests keep adding rooms and booking them. No request is retried, and one card in five has expired.
 */
export async function underLoad<Result>(
  call: Call,
  act: () => Promise<Result>,
): Promise<LoadResult & { result: Result }> {
  const load: LoadResult = { requests: 0, failures: [], acknowledged: [] };
  const send = async (path: string, body: object): Promise<boolean> => {
    const { status, text } = await call('POST', path, body);
    load.requests += 1;
    if (status < 200 || status > 299) load.failures.push(`${status} ${text}`);
    return status === 202;
  };
  const visit = async (card: string): Promise<void> => {
    const [roomId, bookingId] = [randomUUID(), randomUUID()];
    await send('/rooms', { roomId });
    if (await send('/bookings', { bookingId, roomId, card })) load.acknowledged.push(bookingId);
  };
  const visits: Promise<void>[] = [];
  const arrivals = setInterval(
    () => visits.push(visit(visits.length % 5 ? 'visa' : 'expired')),
    1_000 / BOOKINGS_PER_SECOND,
  );
  const result = await sleep(3_000)
    .then(act)
    .finally(() => clearInterval(arrivals));
  await Promise.all(visits);
  return { ...load, result };
}
